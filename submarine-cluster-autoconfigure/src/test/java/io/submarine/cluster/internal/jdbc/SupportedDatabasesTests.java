package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.MySqlServer.Product;
import io.submarine.cluster.testing.PostgresServer;
import liquibase.integration.spring.SpringLiquibase;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.submarine.cluster.internal.sqllog.LogStoreContract.FIRST;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.append;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.created;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Verifies that the startup either supports a server and its settings, or refuses them.
 */
@Tag("server")
class SupportedDatabasesTests {

	private static JdbcLogStore open(String url) {
		DataSource pool = JdbcLogStoreTests.pool(url);
		JdbcLogStore store = new JdbcLogStore("shop", true, () -> pool, () -> {
		}, Duration.ZERO, Clock.SYSTEM);
		store.prepare();
		return store;
	}

	private static JdbcTemplate admin(String url) {
		return new JdbcTemplate(new DriverManagerDataSource(url));
	}

	private static void assertRefused(String url, String cause, String remedy) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open(url).close())
			.withMessageContaining(cause)
			.satisfies((ex) -> assertThat(ex.action()).contains(remedy));
		assertThat(admin(url).queryForList("SELECT table_name FROM information_schema.tables WHERE table_schema = "
				+ (url.contains("postgresql") ? "current_schema()" : "DATABASE()")))
			.isEmpty();
	}

	@Test
	void serverWithoutABinaryLogIsRefused() {
		assumeTrue(Product.MARIADB.isInstalled(), "MariaDB is not installed");
		try (MySqlServer server = MySqlServer.withoutBinaryLog(Product.MARIADB)) {
			assertRefused(server.createDatabase(), "but log_bin is OFF", "log_bin and sync_binlog=1");
		}
	}

	@Nested
	@ParameterizedClass
	@EnumSource(Product.class)
	class OnMySql {

		private static MySqlServer server;

		private final String url = server.createDatabase();

		@Parameter
		Product product;

		@BeforeParameterizedClassInvocation
		static void startServer(Product product) {
			assumeTrue(product.isInstalled(), product + " is not installed");
			server = new MySqlServer(product);
		}

		@AfterParameterizedClassInvocation
		static void stopServer(Product product) {
			if (product.isInstalled()) {
				server.close();
			}
		}

		@Test
		void replicationOfStatementsIsRefused() {
			assertRefused(this.url + "&sessionVariables=binlog_format=STATEMENT", "binlog_format=STATEMENT", "ROW");
		}

		/** A replica that repeated the append would skip it, because it is read-only. */
		@ParameterizedTest
		@ValueSource(strings = { "ROW", "MIXED" })
		void appendIsReplicatedAsARow(String format) {
			try (JdbcLogStore store = open(this.url + "&sessionVariables=binlog_format=" + format)) {
				created(store);
				JdbcTemplate admin = admin(this.url);
				admin.execute("FLUSH BINARY LOGS");
				append(store, FIRST, 1);
				String file = admin.query("SHOW BINARY LOGS", (row, number) -> row.getString(1)).getLast();
				assertThat(admin.query("SHOW BINLOG EVENTS IN '" + file + "'",
						(row, number) -> row.getString("Event_type")))
					.anyMatch((type) -> type.startsWith("Write_rows"));
			}
		}

		@Test
		void connectionThatBypassesTheBinaryLogIsRefused() {
			assertRefused(this.url + "&sessionVariables=sql_log_bin=0", "sql_log_bin is OFF", "Remove sql_log_bin");
		}

		@Test
		void startupAndCompactionWorkWithSafeUpdates() {
			try (JdbcLogStore store = open(this.url + "&sessionVariables=sql_safe_updates=1")) {
				RowId last = append(created(store), FIRST, 2);
				snapshot(store, last);
				store.deleteBelow(last);
				assertThat(store.firstIndex()).isEqualTo(3);
				assertThat(store.readChunk(FIRST, 0)).isNull();
			}
		}

		@Test
		void startupDoesNotWaitForTheOutboxRowOfAnOpenTransaction() throws SQLException {
			open(this.url).close();
			try (Connection other = DriverManager.getConnection(this.url); Statement insert = other.createStatement()) {
				other.setAutoCommit(false);
				insert.execute("INSERT INTO submarine_outbox (id, name, kind, content) VALUES (1, 'shop', 'TASK', '')");
				try (JdbcLogStore store = open(this.url + "&sessionVariables=innodb_lock_wait_timeout=1")) {
					JdbcLogStoreTests.assertWorks(store);
				}
			}
		}

	}

	@Nested
	class OnPostgres {

		@AutoClose
		private static PostgresServer server;

		private final String url = server.createDatabase();

		private final JdbcTemplate admin = admin(this.url);

		@BeforeAll
		static void startServer() {
			assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
			server = PostgresServer.start();
			admin(server.createDatabase()).execute("CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE reports");
		}

		/**
		 * The check does not depend on the driver, so one server can pose as each
		 * product.
		 */
		@ParameterizedTest
		@CsvSource(delimiter = '|', textBlock = """
				CockroachDB CCL v24.1.0 (x86_64-pc-linux-gnu)           | CockroachDB
				PostgreSQL 15.12-YB-2025.1.4.0-b0 on x86_64-pc-linux-gnu | YugabyteDB
				8.0.11-TiDB-v7.5.1                                       | TiDB
				8.0.30-Vitess                                            | Vitess
				8.0.23-PlanetScale                                       | Vitess
				""")
		void productThatOnlySpeaksTheProtocolIsRefused(String version, String product) {
			this.admin.execute("CREATE FUNCTION public.version() RETURNS text RETURN '%s'".formatted(version));
			assertRefused(this.url + "&currentSchema=public,pg_catalog", "does not support " + product + ".",
					"@ClusterDataSource");
		}

		@Test
		void newTablesAreHiddenFromTheWebRolesOfSupabase() {
			grantNewTablesToAllRoles();
			open(this.url).close();
			assertOnlyTheWebRolesLostAccess();
		}

		@Test
		void existingTablesAreHiddenFromTheWebRolesOfSupabase() {
			grantNewTablesToAllRoles();
			open(this.url).close();
			this.admin.execute("GRANT ALL ON ALL TABLES IN SCHEMA public TO anon, authenticated");
			open(this.url).close();
			assertOnlyTheWebRolesLostAccess();
		}

		@Test
		void tablesOfFlywayAreHiddenFromTheWebRolesOfSupabase(@TempDir Path migrations) throws IOException {
			grantNewTablesToAllRoles();
			Files.write(migrations.resolve("V2__cluster.sql"),
					new ClassPathResource(Schema.FILES.replace("*", "postgresql")).getContentAsByteArray());
			Flyway.configure()
				.dataSource(this.admin.getDataSource())
				.locations("filesystem:" + migrations)
				.baselineOnMigrate(true)
				.load()
				.migrate();
			assertOnlyTheWebRolesLostAccess();
		}

		@Test
		void tablesOfLiquibaseAreHiddenFromTheWebRolesOfSupabase() throws Exception {
			grantNewTablesToAllRoles();
			SpringLiquibase liquibase = new SpringLiquibase();
			liquibase.setDataSource(this.admin.getDataSource());
			liquibase.setResourceLoader(new DefaultResourceLoader());
			liquibase.setAnalyticsEnabled(false);
			liquibase.setChangeLog("classpath:io/submarine/cluster/jdbc/changelog.yaml");
			liquibase.afterPropertiesSet();
			assertOnlyTheWebRolesLostAccess();
		}

		private void grantNewTablesToAllRoles() {
			this.admin.execute("ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon, authenticated, reports;"
					+ " CREATE TABLE orders (id INT)");
		}

		private void assertOnlyTheWebRolesLostAccess() {
			assertThat(tablesOf("anon")).containsExactly("orders");
			assertThat(tablesOf("authenticated")).containsExactly("orders");
			assertThat(tablesOf("reports")).hasSize(5);
		}

		private List<String> tablesOf(String role) {
			return this.admin.queryForList("""
					SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename ~ '^(submarine|orders)'
						AND has_table_privilege(?, tablename::text, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE')""",
					String.class, role);
		}

	}

}
