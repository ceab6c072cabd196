package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.integration.outbox.JdbcOutboxTable;
import io.submarine.cluster.internal.jdbc.OutboxDatabase.Setup;
import io.submarine.cluster.internal.outbox.OutboxTable;
import io.submarine.cluster.internal.outbox.Row;
import io.submarine.cluster.internal.outbox.Rows;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.MySqlServer.Product;
import io.submarine.cluster.testing.PgBouncer;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.TcpProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests the outbox's table, with the contract of its rows, on every database. */
@Tag("server")
@ParameterizedClass
@ValueSource(strings = { "h2", "postgresql", "newest-postgresql", "pgbouncer", "mariadb", "mysql" })
class JdbcRowsTests {

	private static final int BACKLOG = Integer.getInteger("outbox.backlog", 50_000);

	private static final long ALL = Long.MAX_VALUE;

	private static final String OLD_ROW = "INSERT INTO submarine_outbox (id, name, kind, content) VALUES (%s, 'shop', 'TASK', '')";

	private static ProductServer server;

	private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

	private final AdvancingClock clock = new AdvancingClock();

	private final String product;

	private final String url = server.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(server.direct(this.url)));

	JdbcRowsTests(String product) {
		this.product = product.replace("newest-", "");
	}

	@BeforeParameterizedClassInvocation
	static void startServer(String product) {
		server = ProductServer.start(JdbcRowsTests.class, product);
	}

	@AfterParameterizedClassInvocation
	static void stopServer() {
		if (server != null) {
			server.close();
			server = null;
		}
	}

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@Test
	void queriesReturnTheCommittedRowsInTheirRanges() throws SQLException {
		Table shop = open("shop", pool(this.url), true);
		assertThat(shop.rows.kinds()).isEmpty();
		assertThat(shop.rows.last("EVENT")).isZero();
		Row a = shop.commit(row(Long.MIN_VALUE, "EVENT", 0, -7));
		Row b = shop.commit(row(Long.MAX_VALUE, "T1", Long.MIN_VALUE, 8));
		Row c = shop.commit(row(3, "T1", 5, 8));
		Row d = shop.commit(row(4, "T10", 5, 0));
		Row e = shop.commit(row(5, "T1", Long.MIN_VALUE, 0));
		open("other", pool(this.url), true).commit(row(6, "OTHER", 9, 9));
		Rows rows = shop.rows;
		assertThat(rows.kinds()).containsExactlyInAnyOrder("EVENT", "T1", "T10");
		assertThat(rows.last("T1")).isEqualTo(e.seq());
		assertThat(rows.ofKind("T1", 0, ALL, 10)).containsExactly(b, c, e);
		assertThat(rows.ofKind("T1", 0, ALL, 2)).containsExactly(b, c);
		assertThat(rows.ofKind("T1", b.seq(), c.seq(), 10)).containsExactly(c);
		assertThat(rows.withKeys(Set.of(), Set.of(), 0, ALL, 10)).isEmpty();
		assertThat(rows.withKeys(Set.of(), Set.of(-7L), 0, ALL, 10)).containsExactly(a);
		assertThat(rows.withKeys(Set.of(5L, Long.MIN_VALUE), Set.of(), 0, ALL, 3)).containsExactlyInAnyOrder(b, e, c);
		assertThat(rows.withKeys(Set.of(5L), Set.of(8L, -7L), a.seq(), d.seq(), 10)).containsOnly(b, c, d);
		assertThat(rows.withKeys(Set.of(5L), Set.of(8L), 0, ALL, 1)).containsOnly(b, c);
		assertThat(this.admin.queryForList("SELECT id FROM submarine_outbox WHERE task IS NULL", Long.class))
			.containsExactly(a.id());
	}

	@Test
	void largeContentIsOnlyReturnedByItsId() throws SQLException {
		Table shop = open();
		ByteString listed = ByteString.copyFrom(new byte[Rows.MAX_LISTED_BYTES]);
		ByteString large = listed.concat(ByteString.copyFromUtf8("'"));
		shop.commit(new Row(1, 0, "EVENT", 0, 1, listed));
		shop.commit(new Row(2, 0, "EVENT", 0, 1, large));
		assertThat(shop.rows.ofKind("EVENT", 0, ALL, 10)).extracting(Row::content).containsExactly(listed, null);
		assertThat(shop.rows.content(2)).isEqualTo(large);
		assertThat(shop.rows.content(3)).isNull();
	}

	@Test
	void deletionIsConfirmedOnlyIfItRemovesARow() throws SQLException {
		// This mode rejects a deletion that does not use a key.
		Table shop = open("shop", pool(this.url + (isMySql() ? "&sessionVariables=sql_safe_updates=1" : "")), true);
		shop.commit(row(Long.MIN_VALUE, "EVENT", 0, 1));
		shop.commit(row(1_000, "EVENT", 0, 1));
		Row kept = shop.commit(row(2_000, "EVENT", 0, 1));
		assertThat(shop.rows.delete(List.of(Long.MIN_VALUE))).isTrue();
		assertThat(shop.rows.delete(List.of(Long.MIN_VALUE))).isFalse();
		assertThat(shop.rows.delete(range(1, 1_000))).isTrue();
		assertThat(shop.rows.ofKind("EVENT", 0, ALL, 10)).containsExactly(kept);
	}

	@Test
	void rowsOfOpenTransactionsAreNeitherReadNorAwaited() throws SQLException {
		HikariDataSource dirty = pool(this.url);
		if (!isPostgres()) {
			dirty.setTransactionIsolation("TRANSACTION_READ_UNCOMMITTED");
		}
		// The relay borrows the connections of a pool that it cannot copy.
		Table shop = open("shop", new DelegatingDataSource(dirty) {
			@Override
			public boolean isWrapperFor(Class<?> type) {
				return false;
			}
		}, true);
		List<Row> committed = Stream.of(1, 3, 5, 7).map((id) -> shop.commit(row(id, "EVENT", 0, 1))).toList();
		uncommitted("INSERT INTO submarine_outbox (id, name, kind, task_group, content) "
				+ "VALUES (2, 'shop', 'EVENT', 1, ''), (8, 'shop', 'OPEN', 1, '')");
		assertThat(shop.rows.kinds()).containsExactly("EVENT");
		assertThat(shop.rows.withKeys(Set.of(), Set.of(1L), 0, ALL, 10)).hasSameElementsAs(committed);
		assertThat(shop.rows.delete(List.of(7L, 1L, 3L, 4L, 5L, 9L))).isTrue();
		assertThat(shop.rows.last("EVENT")).isZero();
	}

	@Test
	void instancesDeleteTheSameRowsInOppositeOrders() throws Exception {
		List<Table> instances = List.of(open(), open());
		assertThat(instances).allSatisfy((each) -> assertThat(each.rows.kinds()).isEmpty());
		fill(0, 10_000);
		for (long first = 1; first < 10_000; first += 1_000) {
			List<Long> ids = range(first, first + 999);
			assertThat(together(() -> instances.get(0).rows.delete(ids),
					() -> instances.get(1).rows.delete(ids.reversed())))
				.contains(true);
		}
		assertThat(count()).isZero();
	}

	@Test
	void costDoesNotGrowWithABacklogThatTheStatisticsDoNotKnow() throws Exception {
		assumeTrue(!is("h2"), "H2 does not count its reads");
		Table shop = open();
		assertThat(shop.rows.kinds()).isEmpty();
		fill(0, 50);
		shop.rows.delete(range(1, 50));
		if (isPostgres()) {
			// Pages without rows make the planner expect no rows at any size.
			this.admin
				.batchUpdate("ALTER TABLE submarine_outbox SET (autovacuum_enabled = off, vacuum_truncate = off)");
			this.admin.execute("VACUUM ANALYZE submarine_outbox");
		}
		else {
			this.admin.batchUpdate("ALTER TABLE submarine_outbox STATS_AUTO_RECALC = 0");
			this.admin.execute("ANALYZE TABLE submarine_outbox");
		}
		fill(50, BACKLOG);
		Rows rows = shop.rows;
		long last = this.admin.queryForObject("SELECT MAX(seq) FROM submarine_outbox WHERE kind = 'T1'", Long.class);
		Map<String, Long> costs = new LinkedHashMap<>();
		costs.put("kinds", cost(rows, () -> rows.kinds().size(), 2));
		costs.put("last", cost(rows, () -> rows.last("T1"), last));
		costs.put("ofKind", cost(rows, () -> rows.ofKind("T1", last / 2, last, 5).size(), 5));
		costs.put("keys",
				cost(rows, () -> rows.withKeys(Set.of(1_000L, 2_000L), Set.of(1L, 2L), 0, last, 5).size(), 7));
		costs.put("cursor", cost(rows, () -> rows.withKeys(Set.of(), Set.of(1L), last / 2, last, 5).size(), 5));
		costs.put("content", cost(rows, () -> rows.content(BACKLOG), ByteString.EMPTY));
		costs.put("delete", cost(rows, () -> rows.delete(List.of(1_000L, (long) BACKLOG)), true));
		// A scan would read thousands of rows, or more than 100 pages of them.
		assertThat(costs.values()).as("%s", costs).allMatch((cost) -> cost > 0 && cost < 100);
	}

	private long cost(Rows rows, Callable<Object> statement, Object expected) throws Exception {
		rows.close();
		long before = reads();
		assertThat(statement.call()).isEqualTo(expected);
		return reads() - before;
	}

	/** Counts the pages that PostgreSQL has read, or the rows that MySQL has read. */
	private long reads() {
		if (isMySql()) {
			return this.admin
				.query("SHOW GLOBAL STATUS WHERE Variable_name REGEXP '^Handler_(read_(next|prev|key)|icp_attempts)'",
						(row, index) -> row.getLong(2))
				.stream()
				.mapToLong(Long::longValue)
				.sum();
		}
		// Sessions report their statistics when they end.
		this.admin.queryForList("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity "
				+ "WHERE datname = current_database() AND pid <> pg_backend_pid()");
		return this.admin.queryForObject("SELECT heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit "
				+ "FROM pg_statio_user_tables WHERE relname = 'submarine_outbox'", Long.class);
	}

	@Test
	void eachStatementTakesOneRoundTrip() throws Exception {
		assumeTrue(!is("h2"), "H2 is embedded");
		TcpProxy proxy = proxy();
		HikariDataSource pool = pool(proxy.inFrontOf(this.url));
		pool.setMaximumPoolSize(1);
		Table shop = open("shop", pool, true);
		shop.commit(row(100, "EVENT", 0, 1));
		shop.rows.kinds();
		shop.transactions.executeWithoutResult((status) -> {
			long before = proxy.roundTrips();
			for (int id = 1; id <= 10; id++) {
				assertThat(shop.rows.acceptsRows()).isTrue();
				shop.rows.insert(row(id, "EVENT", 0, 1));
			}
			assertThat(proxy.roundTrips() - before).isEqualTo(10);
		});
		long before = proxy.roundTrips();
		for (long id = 1; id <= 10; id++) {
			shop.rows.withKeys(Set.of(id), Set.of(1L), 0, ALL, 10);
			shop.rows.delete(List.of(id));
		}
		assertThat(proxy.roundTrips() - before).isEqualTo(20);
	}

	@Test
	void frozenClientHoldsNoLockOnTheDeletedRows() throws Exception {
		assumeTrue(isPostgres(), "Only PostgreSQL's protocol has a separate message for the commit");
		TcpProxy proxy = proxy();
		Table frozen = open("shop", pool(proxy.inFrontOf(this.url)), true);
		Table healthy = open();
		healthy.commit(row(1, "EVENT", 0, 1));
		healthy.commit(row(2, "EVENT", 0, 1));
		frozen.rows.kinds();
		CompletableFuture<Integer> stalled = proxy.freezeBefore((type) -> type == 'S');
		FutureTask<Boolean> deletion = new FutureTask<>(() -> frozen.rows.delete(List.of(1L)));
		Thread.ofPlatform().start(deletion);
		stalled.join();
		await().until(() -> count() == 1);
		assertThat(healthy.rows.delete(List.of(1L, 2L))).isTrue();
		proxy.set(TcpProxy.State.OPEN);
		assertThat(deletion.get()).isTrue();
	}

	@Test
	void settingsDoNotRemainInTheSessionsOfPgBouncer() throws SQLException {
		assumeTrue(is("pgbouncer"), "The other connections are private");
		Table shop = open();
		for (long id = 1; id <= PgBouncer.POOL_SIZE; id++) {
			shop.commit(row(id, "EVENT", 0, 1));
			shop.rows.kinds();
			shop.rows.delete(List.of(id));
		}
		JdbcTemplate application = new JdbcTemplate(new DriverManagerDataSource(this.url));
		for (int i = 0; i < PgBouncer.POOL_SIZE; i++) {
			assertThat(application.queryForList("SELECT name FROM pg_settings WHERE source = 'session'", String.class))
				.isSubsetOf("application_name", "DateStyle", "TimeZone", "client_encoding", "extra_float_digits");
		}
	}

	@Test
	void demotedPrimaryFailsTheQueriesButNotAnOutboxThatNeverWrites() throws SQLException {
		assumeTrue(isMySql(), "Only MySQL can demote a running server");
		Table shop = open();
		shop.commit(row(1, "EVENT", 0, 1));
		this.admin.execute("SET GLOBAL read_only = 1");
		try {
			for (int i = 0; i < 2; i++) {
				assertThatExceptionOfType(SQLException.class).isThrownBy(() -> shop.rows.last("NONE"))
					.withMessageContaining("replica");
			}
			assertThat(open("reports", pool(this.url), true).rows.kinds()).isEmpty();
		}
		finally {
			this.admin.execute("SET GLOBAL read_only = 0");
		}
		assertThat(shop.rows.kinds()).containsExactly("EVENT");
	}

	@Test
	void deletionThatNoStandbyConfirmsIsUnconfirmedUntilTheApplicationFollowsTheFailover() throws Exception {
		assumeTrue(is("postgresql"), "The test needs a synchronous standby");
		try (PostgresServer primary = PostgresServer.start()) {
			String first = primary.createDatabase();
			DelegatingDataSource source = new DelegatingDataSource(pool(first));
			Table shop = open("shop", source, true);
			Row row = shop.commit(row(1, "EVENT", 0, 1));
			try (PostgresServer standby = primary.startStandby()) {
				String second = first.replace(":" + primary.port() + "/", ":" + standby.port() + "/");
				assertThatExceptionOfType(SQLException.class).isThrownBy(open("shop", pool(second), true).rows::kinds)
					.withMessageContaining("replica");
				standby.promote();
				JdbcTemplate old = new JdbcTemplate(new DriverManagerDataSource(first));
				assertThat(together(() -> shop.rows.delete(List.of(1L)), () -> {
					await().until(() -> !old
						.queryForList(
								"SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
						.isEmpty());
					return false;
				})).containsOnly(false);
				source.setTargetDataSource(pool(second + "&options=-c%20synchronous_commit=local"));
				Row later = shop.commit(row(2, "EVENT", 0, 1));
				assertThat(shop.rows.ofKind("EVENT", 0, ALL, 10)).containsExactly(row, later);
			}
		}
	}

	@Test
	void rowsThatWereReadWithoutABinaryLogSurviveACrash() throws Exception {
		assumeTrue(isMySql(), "Only InnoDB shows a commit before it has flushed it");
		try (MySqlServer lone = MySqlServer.withoutBinaryLog(is("mysql") ? Product.MYSQL : Product.MARIADB)) {
			String location = lone.createDatabase() + "&allowPublicKeyRetrieval=true";
			JdbcTemplate direct = new JdbcTemplate(new DriverManagerDataSource(location));
			Table shop = open("shop", pool(location), true);
			Table other = open("shop", pool(location), true);
			// These settings prolong the moment between a commit and its flush. Only
			// MariaDB then loses the commit if just its process crashes.
			direct.execute("SET GLOBAL innodb_flush_log_at_timeout = 2700, GLOBAL innodb_flush_log_at_trx_commit = 0");
			shop.commit(row(1, "EVENT", 0, 1));
			assertThat(other.rows.last("NONE")).isZero();
			Row row = shop.commit(row(2, "EVENT", 0, 2));
			direct.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
			for (int i = 0; i < 20; i++) {
				assertThat(together(() -> shop.rows.withKeys(Set.of(), Set.of(2L), 0, ALL, 10).equals(List.of(row)),
						() -> other.rows.last("EVENT") == row.seq()))
					.containsOnly(true);
			}
			lone.crash();
			lone.restart();
			assertThat(direct.queryForList("SELECT id FROM submarine_outbox", Long.class)).containsOnly(1L, 2L);
		}
	}

	@Test
	void rotatedUserKeepsTheOutbox() throws SQLException {
		assumeTrue(!is("h2", "pgbouncer"), "The test needs a direct connection to a server");
		String user = "second" + UUID.randomUUID().toString().substring(0, 8);
		this.admin.batchUpdate(isMySql()
				? new String[] { "CREATE USER " + user + " IDENTIFIED BY 'secret'", "GRANT ALL ON *.* TO " + user }
				: new String[] { "CREATE USER " + user + " PASSWORD 'secret' IN ROLE test" });
		HikariDataSource pool = pool(this.url.replaceFirst("\\?.*", isMySql() ? "?allowPublicKeyRetrieval=true" : ""));
		pool.setUsername("test");
		pool.setPassword(this.url.replaceFirst(".*password=", ""));
		Table shop = open("shop", pool, true);
		Row before = shop.commit(row(1, "EVENT", 0, 1));
		pool.setCredentials(Credentials.of(user, "secret"));
		pool.getHikariPoolMXBean().softEvictConnections();
		assertThat(new JdbcTemplate(pool).queryForObject("SELECT CURRENT_USER", String.class)).startsWith(user);
		Row after = shop.commit(row(2, "EVENT", 0, 1));
		assertThat(shop.rows.ofKind("EVENT", 0, ALL, 10)).containsExactly(before, after);
	}

	@Test
	void tenantWithItsOwnTableInAnotherDatabaseIsRejected() throws SQLException {
		assumeTrue(!isMySql(), "A transaction of MySQL spans all databases of the server");
		String other = server.createDatabase();
		open("shop", pool(other), true).rows.kinds();
		ThreadLocal<Boolean> tenant = new ThreadLocal<>();
		AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
			@Override
			protected Object determineCurrentLookupKey() {
				return tenant.get();
			}
		};
		routing.setTargetDataSources(Map.of(true, pool(other)));
		routing.setDefaultTargetDataSource(pool(this.url));
		routing.initialize();
		Table shop = open("shop", routing, true);
		tenant.set(true);
		assertThat(shop.accepts()).isFalse();
		tenant.remove();
		shop.commit(row(1, "EVENT", 0, 1));
		assertThat(count()).isOne();
	}

	@Test
	void instancesThatStartTogetherUpgradeTheTableAndKeepItsRows() throws Exception {
		createReleasedTables();
		List<Table> instances = List.of(open(), open());
		assertThat(together(instances.get(0)::accepts, instances.get(1)::accepts)).containsOnly(true);
		Row added = instances.get(0).commit(row(2, "TASK", 1, 2));
		assertThat(instances.get(1).rows.ofKind("TASK", 0, ALL, 10))
			.containsExactly(new Row(1, 1, "TASK", 0, 0, ByteString.EMPTY), added);
	}

	@Test
	void upgradeYieldsToAnOpenTransactionAndIsRepeated() throws Exception {
		createReleasedTables();
		Connection open = uncommitted(OLD_ROW.formatted(2));
		Table shop = open();
		assertThatExceptionOfType(SQLException.class).isThrownBy(shop.rows::kinds)
			.withMessageContaining("earlier release");
		this.admin.execute(OLD_ROW.formatted(3));
		open.commit();
		this.clock.advance(Duration.ofSeconds(5));
		assertThat(shop.rows.ofKind("TASK", 0, ALL, 10)).hasSize(3);
	}

	@Test
	void oldTableThatMayNotBeChangedIsReportedUntilTheSchemaFileHasRun() throws SQLException {
		createReleasedTables();
		Table shop = open("shop", pool(this.url), false);
		assertThat(shop.accepts()).isFalse();
		assertThatExceptionOfType(SQLException.class).isThrownBy(shop.rows::kinds).withMessageContaining(schemaFile());
		assertThat(open("other", pool(this.url), false).rows.kinds()).isEmpty();
		JdbcLogStore store = new JdbcLogStore("shop", false, () -> pool(this.url), () -> {
		}, Duration.ZERO, this.clock);
		this.resources.push(store);
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(store::prepare)
			.withMessageContaining("earlier release")
			.satisfies((ex) -> assertThat(ex.action()).contains(schemaFile()));
		for (int i = 0; i < 2; i++) {
			new ResourceDatabasePopulator(new ClassPathResource(schemaFile())).execute(this.admin.getDataSource());
		}
		store.prepare();
		assertThat(shop.rows.kinds()).containsExactly("TASK");
		assertThat(shop.accepts()).isTrue();
	}

	@Test
	void droppedTableHasNoRowsAndIsNotReplaced() throws SQLException {
		Table shop = open();
		shop.commit(row(1, "EVENT", 0, 1));
		this.admin.execute("DROP TABLE submarine_outbox");
		this.clock.advance(Duration.ofMinutes(1));
		assertThat(shop.rows.kinds()).isEmpty();
		assertThat(shop.accepts()).isFalse();
	}

	@Test
	void newTableIsHiddenFromTheWebRolesOfSupabase() throws SQLException {
		assumeTrue(is("postgresql"), "Supabase uses PostgreSQL");
		this.admin.execute("CREATE ROLE anon; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon");
		open().rows.kinds();
		assertThat(this.admin.queryForObject("SELECT has_table_privilege('anon', 'submarine_outbox', 'SELECT, INSERT')",
				Boolean.class))
			.isFalse();
	}

	private void createReleasedTables() {
		new ResourceDatabasePopulator(
				new FileSystemResource("src/test/resources/releases/6c034e30/" + schemaFile().replaceAll(".*/", "")))
			.execute(this.admin.getDataSource());
		this.admin.execute(OLD_ROW.formatted(1));
	}

	private String schemaFile() {
		return Schema.FILES.replace("*", isPostgres() ? "postgresql" : isMySql() ? "mysql" : "h2");
	}

	/** Inserts rows of two kinds and two groups, each with its ID as its task. */
	private void fill(int after, int last) {
		String digits = IntStream.range(0, 100)
			.mapToObj("SELECT %s d"::formatted)
			.collect(Collectors.joining(" UNION ALL "));
		String numbers = isMySql()
				? "(SELECT a.d * 10000 + b.d * 100 + c.d + 1 x FROM (%1$s) a, (%1$s) b, (%1$s) c) n".formatted(digits)
				: (isPostgres() ? "generate_series(1, %s) x" : "SYSTEM_RANGE(1, %s)").formatted(last);
		this.admin.execute(
				"""
						INSERT INTO submarine_outbox (id, name, kind, task, task_group, content)
						SELECT x, 'shop', CONCAT('T', MOD(x, 2)), x, MOD(x, 2) + 1, '' FROM %s WHERE x > %s AND x <= %s ORDER BY x"""
					.formatted(numbers, after, last));
	}

	private int count() {
		return this.admin.queryForObject("SELECT COUNT(*) FROM submarine_outbox", Integer.class);
	}

	private Connection uncommitted(String sql) throws SQLException {
		Connection connection = DriverManager.getConnection(this.url);
		this.resources.push(connection);
		connection.setAutoCommit(false);
		try (Statement statement = connection.createStatement()) {
			statement.execute(sql);
		}
		return connection;
	}

	private TcpProxy proxy() throws IOException {
		TcpProxy proxy = new TcpProxy(URI.create(this.url.substring("jdbc:".length())).getPort());
		this.resources.push(proxy);
		return proxy;
	}

	private static List<Boolean> together(Callable<Boolean> first, Callable<Boolean> second) throws Exception {
		try (ExecutorService threads = Executors.newCachedThreadPool()) {
			List<Future<Boolean>> results = threads.invokeAll(List.of(first, second));
			return List.of(results.get(0).get(), results.get(1).get());
		}
	}

	private static List<Long> range(long first, long last) {
		return LongStream.rangeClosed(first, last).boxed().toList();
	}

	private static Row row(long id, String kind, long task, long group) {
		return new Row(id, 0, kind, task, group, ByteString.copyFromUtf8("content " + id));
	}

	private boolean is(String... products) {
		return List.of(products).contains(this.product);
	}

	private boolean isPostgres() {
		return is("postgresql", "pgbouncer");
	}

	private boolean isMySql() {
		return is("mysql", "mariadb");
	}

	private HikariDataSource pool(String location) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(location + (is("pgbouncer") ? "&prepareThreshold=0" : ""));
		pool.setMinimumIdle(0);
		this.resources.push(pool);
		return pool;
	}

	private Table open() {
		return open("shop", pool(this.url), true);
	}

	private Table open(String name, DataSource source, boolean createsTable) {
		OutboxDatabase database = new OutboxDatabase(source, name, false, this.clock);
		OutboxTable rows = new JdbcOutboxTable(database, source, () -> {
		});
		database.migrated(new Setup(createsTable, false));
		this.resources.push(rows::close);
		return new Table(rows, new TransactionTemplate(new JdbcTransactionManager(source)));
	}

	private record Table(OutboxTable rows, TransactionTemplate transactions) {

		boolean accepts() {
			return this.transactions.execute((status) -> this.rows.acceptsRows());
		}

		Row commit(Row row) {
			return this.transactions.execute((status) -> {
				assertThat(this.rows.acceptsRows()).isTrue();
				return new Row(row.id(), this.rows.insert(row), row.kind(), row.task(), row.group(), row.content());
			});
		}

	}

}
