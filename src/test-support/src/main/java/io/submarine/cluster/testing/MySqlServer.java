package io.submarine.cluster.testing;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A MySQL or MariaDB server for tests, which listens on a free loopback port and stores
 * its data in a temporary directory. The test module must provide the JDBC driver.
 * Thread-safe.
 */
public final class MySqlServer implements DatabaseServer {

	private final int port = FreePorts.next();

	private final String password = UUID.randomUUID().toString();

	private final AtomicInteger databases = new AtomicInteger();

	private final Product product;

	private final ServerScript script;

	/**
	 * Starts a server and waits until it accepts connections.
	 * @param product the product, which must be installed
	 */
	public MySqlServer(Product product) {
		this(product, "", "--innodb-flush-log-at-trx-commit=2 --sync-binlog=0");
	}

	/**
	 * Starts a server whose commits wait for a slow disk.
	 * @param product the product, which must be installed
	 * @param flushes the control of the delay
	 */
	public MySqlServer(Product product, SlowFlushes flushes) {
		this(product, flushes.preload(), "--innodb-flush-log-at-trx-commit=1 --sync-binlog=1");
	}

	private MySqlServer(Product product, String variables, String options) {
		this.product = product;
		// A starting server deletes all temporary tables in its tmpdir, so servers must
		// not share that directory.
		this.script = new ServerScript(
				"""
						server='%s'
						set -- --no-defaults --user="$(id -un)" --datadir="$PWD/data" --tmpdir="$PWD" --innodb-flush-log-at-trx-commit=2
						[ -d data ] || %s
						cat > init.sql << END
						CREATE USER IF NOT EXISTS test IDENTIFIED BY '%s';
						GRANT ALL ON *.* TO test WITH GRANT OPTION;
						END
						exec env %s "$server" "$@" --bind-address=127.0.0.1 --port=%s --socket="$PWD/socket" --init-file="$PWD/init.sql" \
							--skip-name-resolve --log-bin=binlog --server-id=1 %s --max-allowed-packet=16M --loose-mysqlx=OFF
						"""
					.formatted(product.program().orElseThrow(),
							(product == Product.MYSQL) ? "\"$server\" \"$@\" --initialize-insecure"
									: "mariadb-install-db \"$@\" --skip-test-db",
							this.password, variables, this.port, options),
				url("mysql"));
	}

	/**
	 * Starts a server that has no binary log, as MariaDB does by default.
	 * @param product the product, which must be installed
	 * @return the running server
	 */
	public static MySqlServer withoutBinaryLog(Product product) {
		return new MySqlServer(product, "", "--innodb-flush-log-at-trx-commit=2 --skip-log-bin");
	}

	@Override
	public String createDatabase() {
		String name = "shop" + this.databases.incrementAndGet();
		Databases.create(url("mysql"), name);
		return url(name);
	}

	private String url(String database) {
		return "jdbc:%s://127.0.0.1:%s/%s?user=test&password=%s".formatted(this.product.name().toLowerCase(Locale.ROOT),
				this.port, database, this.password);
	}

	@Override
	public int port() {
		return this.port;
	}

	@Override
	public void crash() {
		this.script.kill();
	}

	@Override
	public void restart() {
		this.script.start();
	}

	@Override
	public void pause() {
		this.script.signal("STOP");
	}

	@Override
	public void resume() {
		this.script.signal("CONT");
	}

	@Override
	public void close() {
		this.script.stop();
	}

	/**
	 * The products that this class can start.
	 */
	public enum Product {

		/**
		 * MySQL, whose program {@code mysqld} the environment variable {@code MYSQLD}
		 * names.
		 */
		MYSQL,

		/** MariaDB, on the path or in Debian's location. */
		MARIADB;

		/**
		 * Returns whether the product is installed.
		 * @return whether a server can be started
		 */
		public boolean isInstalled() {
			return program().isPresent();
		}

		private Optional<Path> program() {
			return (this == MARIADB) ? ServerScript.find("mariadbd")
					: Optional.ofNullable(System.getenv("MYSQLD")).map(Path::of);
		}

	}

}
