package io.submarine.cluster.testing;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.submarine.cluster.testing.TcpProxy.Latency;
import io.submarine.cluster.testing.TcpProxy.State;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests {@link TcpProxy} and {@link SlowFlushes} with the real servers and drivers, which
 * this module has.
 */
@Tag("server")
@ParameterizedClass
@ValueSource(strings = { "POSTGRESQL", "MARIADB", "MYSQL" })
class DistantDatabaseTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final Duration DELAY = Duration.ofMillis(100);

	private static final int MYSQL_QUERY = 3;

	private static SlowFlushes flushes;

	private static DatabaseServer server;

	private static String url;

	private final JdbcTemplate near = new JdbcTemplate(new DriverManagerDataSource(url));

	private final TcpProxy proxy = new TcpProxy(server.port());

	/** Without the option, MySQL's driver sends a query before each statement. */
	private final Connection connection = DriverManager
		.getConnection(this.proxy.inFrontOf(url) + "&useLocalSessionState=true");

	private final JdbcTemplate distant = new JdbcTemplate(new SingleConnectionDataSource(this.connection, true));

	private final boolean postgres;

	DistantDatabaseTests(String product) throws IOException, SQLException {
		this.postgres = product.equals("POSTGRESQL");
	}

	@BeforeParameterizedClassInvocation
	static void startServer(String product) {
		MySqlServer.Product mySql = product.equals("POSTGRESQL") ? null : MySqlServer.Product.valueOf(product);
		assumeTrue((mySql != null) ? mySql.isInstalled() : PostgresServer.isInstalled(), product + " is not installed");
		assumeTrue(SlowFlushes.isAvailable(), "No C compiler is installed");
		flushes = new SlowFlushes();
		server = (mySql != null) ? new MySqlServer(mySql, flushes) : PostgresServer.start(flushes);
		url = server.createDatabase();
		new JdbcTemplate(new DriverManagerDataSource(url)).execute("CREATE TABLE item (name TEXT)");
	}

	@AfterParameterizedClassInvocation
	static void stopServer() {
		if (server != null) {
			server.close();
			flushes.close();
			server = null;
		}
	}

	@AfterEach
	void close() throws IOException, SQLException {
		flushes.setDelay(Duration.ZERO);
		this.proxy.close();
		this.connection.close();
		this.near.execute("DELETE FROM item");
	}

	@Test
	void eachRoundTripIsDelayedAndCounted() {
		insert("first");
		this.proxy.set(Latency.perRoundTrip(DELAY));
		long before = this.proxy.roundTrips();
		assertThat(timeOfTwoInserts()).isGreaterThanOrEqualTo(DELAY.multipliedBy(2));
		assertThat(this.proxy.roundTrips() - before).isEqualTo(2);
	}

	@Test
	void eachCommitWaitsForADelayedFlush() {
		flushes.setDelay(DELAY);
		long before = flushes.count();
		assertThat(timeOfTwoInserts()).isGreaterThanOrEqualTo(DELAY.multipliedBy(2));
		assertThat(flushes.count() - before).isGreaterThanOrEqualTo(2);
		assertThatIllegalArgumentException().isThrownBy(() -> flushes.setDelay(DELAY.negated()));
	}

	@Test
	void messagesAreFoundAfterOneThatSpansSeveralPackets() {
		insert("first");
		List<Integer> types = new CopyOnWriteArrayList<>();
		CompletableFuture<Integer> frozen = this.proxy.freezeBefore((type) -> !types.add(type));
		insert("x".repeat(50_000));
		insert("last");
		assertThat(frozen).isNotDone();
		List<Integer> statement = this.postgres ? "PBDES".chars().boxed().toList() : List.of(MYSQL_QUERY);
		assertThat(types).isEqualTo(Stream.of(statement, statement).flatMap(List::stream).toList());
	}

	@Test
	void frozenClientSendsNothingAfterTheChosenMessageUntilItIsThawed() {
		int last = this.postgres ? 'S' : MYSQL_QUERY;
		insert("first");
		CompletableFuture<Integer> frozen = this.proxy.freezeBefore((type) -> type == last);
		CompletableFuture<Void> write = CompletableFuture.runAsync(() -> insert("second"), Thread.ofPlatform()::start);
		assertThat(frozen).succeedsWithin(LIMIT).isEqualTo(last);
		if (this.postgres) {
			// The server has executed the statement, but only Sync commits it.
			await().atMost(LIMIT)
				.until(() -> !this.near.queryForList(
						"SELECT 1 FROM pg_stat_activity WHERE wait_event = 'ClientRead' AND backend_xid IS NOT NULL")
					.isEmpty());
		}
		assertThat(names()).containsExactly("first");
		assertThat(write).isNotDone();
		this.proxy.set(State.OPEN);
		assertThat(write).succeedsWithin(LIMIT);
		assertThat(names()).containsExactly("first", "second");
	}

	private Duration timeOfTwoInserts() {
		long begun = System.nanoTime();
		insert("one");
		insert("two");
		return Duration.ofNanos(System.nanoTime() - begun);
	}

	private void insert(String name) {
		this.distant.execute("INSERT INTO item VALUES ('%s')".formatted(name));
	}

	private List<String> names() {
		return this.near.queryForList("SELECT name FROM item ORDER BY name", String.class);
	}

}
