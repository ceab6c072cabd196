package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import java.util.stream.LongStream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Written;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static io.submarine.cluster.internal.jdbc.JdbcLogStoreTests.assertFails;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.DATA;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.FIRST;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.created;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.indexes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Tests what can happen between the two transactions of an append on PostgreSQL. */
@Tag("server")
@ParameterizedClass
@ValueSource(strings = { "postgresql", "newest-postgresql", "pgbouncer" })
class SharedFlushTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final long STOPPED_WRITER = 7;

	private static ProductServer databases;

	private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

	private final String url = databases.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(databases.direct(this.url)));

	private final boolean pooled;

	SharedFlushTests(String product) {
		this.pooled = product.equals("pgbouncer");
	}

	@BeforeParameterizedClassInvocation
	static void startServer(String product) {
		databases = ProductServer.start(SharedFlushTests.class, product);
	}

	@AfterParameterizedClassInvocation
	static void stopServer() {
		if (databases != null) {
			databases.close();
			databases = null;
		}
	}

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@Test
	void writerThatIsStuckAfterItsInsertHoldsNoTurnAndItsRowIsConfirmedByTheNextOne() throws SQLException {
		LogStore other = created(open(this.url));
		LogStore stuck = open(this.url);
		Connection gate = stopConfirmations();
		CompletableFuture<Written> unfinished = appendUntilStopped(stuck);
		assertThat(indexes(other.poll(1))).containsExactly(1L);
		assertThat(indexes(other.append(FIRST, 30, 8, DATA).rows())).containsExactly(2L, 3L);
		assertThat(indexes(other.poll(1))).containsExactly(1L, 2L, 3L);
		gate.close();
		assertThat(unfinished.join().changed()).isTrue();
	}

	@Test
	void rowOfASessionThatHasDiedIsConfirmedByTheNextAttemptOfItsWriter() throws SQLException {
		LogStore store = created(open(this.url));
		Connection gate = stopConfirmations();
		CompletableFuture<Written> unfinished = appendUntilStopped(store);
		this.admin.execute("SELECT pg_terminate_backend(pid, 5000) FROM pg_locks WHERE NOT granted");
		assertThat(unfinished.handle((written, ex) -> ((LogStoreException) ex.getCause()).mayHaveCommitted()).join())
			.isTrue();
		gate.close();
		assertThat(indexes(store.poll(1))).containsExactly(1L);
		assertThat(store.append(FIRST, 21, STOPPED_WRITER, DATA).changed()).isFalse();
		assertThat(store.poll(1)).extracting(LogRow::id).containsExactly(FIRST, new RowId(2, 20));
	}

	@Test
	void refusalOfTheSecondTransactionLeavesTheOutcomeUnknown() {
		LogStore store = created(open(this.url));
		beforeConfirmation("RAISE insufficient_privilege");
		assertFails(() -> store.append(FIRST, 20, STOPPED_WRITER, DATA), Problem.MISCONFIGURED, true, "privilege");
		assertThat(indexes(store.append(FIRST, 30, 8, DATA).rows())).containsExactly(2L, 3L);
	}

	@Test
	void appendFailsIfAPolicySilentlySkipsItsConfirmation() {
		LogStore store = created(open(this.url));
		beforeConfirmation("RETURN NULL");
		assertFails(() -> store.append(FIRST, 20, STOPPED_WRITER, DATA), Problem.UNAVAILABLE, true,
				"cannot be updated");
	}

	@Test
	void confirmationBeyondThePageCoversThatPage() {
		LogStore store = created(open(this.url));
		int last = LogStore.POLL_ROWS + 10;
		this.admin.update("INSERT INTO submarine_log SELECT 'shop', i, i, i, 0, '', FALSE FROM generate_series(2, ?) i",
				last);
		assertThat(store.poll(1)).hasSize(1);
		store.append(FIRST, -1, -1, DATA);
		assertThat(store.poll(1)).hasSize(LogStore.POLL_ROWS + 1);
		assertThat(indexes(store.poll(last))).containsExactly((long) last, last + 1L);
	}

	@Test
	void rowIsHiddenWhileItsWriterWaitsForTheStandby() {
		assumeFalse(this.pooled, "PgBouncer would keep leading to the former primary");
		try (PostgresServer primary = PostgresServer.start()) {
			String location = primary.createDatabase();
			LogStore store = created(open(location));
			JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(location));
			try (PostgresServer standby = primary.startStandby()) {
				await().atMost(LIMIT)
					.until(() -> !database.queryForList("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'")
						.isEmpty());
				assertThat(store.append(FIRST, 20, 7, DATA).changed()).isTrue();
				standby.promote();
				CompletableFuture<Written> unconfirmed = async(() -> store.append(FIRST, 30, 8, DATA));
				await().atMost(LIMIT)
					.pollInterval(Duration.ofMillis(5))
					.until(() -> database.queryForObject("SELECT MAX(idx) FROM submarine_log", Long.class) == 3);
				assertThat(indexes(store.poll(1))).containsExactly(1L, 2L);
				primary.crash();
				assertThat(unconfirmed).failsWithin(LIMIT);
				LogStore promoted = open(location.replace(":" + primary.port() + "/", ":" + standby.port() + "/"),
						false);
				assertThat(indexes(promoted.poll(1))).containsExactly(1L, 2L);
			}
		}
	}

	@Test
	void crashRemovesNoRowThatWasReadOrAcknowledged() {
		assumeFalse(this.pooled, "PgBouncer waits for many seconds before it connects again");
		LogStore reader = created(open(this.url));
		Set<Long> seen = ConcurrentHashMap.newKeySet();
		List<CompletableFuture<Boolean>> writers = LongStream.range(0, 4).mapToObj((writer) -> {
			LogStore store = open(this.url);
			return async(() -> appendUntilFailure(store, writer, seen));
		}).toList();
		await().atMost(LIMIT).until(() -> seen.size() > 200);
		databases.server().crash();
		try {
			writers.forEach((writer) -> assertThat(writer).succeedsWithin(LIMIT));
		}
		finally {
			databases.server().restart();
		}
		reader.reconnect();
		assertThat(this.admin.queryForList("SELECT tag FROM submarine_log", Long.class)).containsAll(seen);
		assertThat(reader.append(FIRST, -1, -1, DATA).changed()).isTrue();
	}

	private static boolean appendUntilFailure(LogStore store, long writer, Set<Long> seen) {
		RowId anchor = FIRST;
		try {
			for (long tag = (writer + 1) << 32;; tag++) {
				if (store.append(anchor, tag, writer, DATA).changed()) {
					seen.add(tag);
				}
				for (LogRow row : store.poll(anchor.index())) {
					seen.add(row.id().tag());
					anchor = row.id();
				}
			}
		}
		catch (LogStoreException ex) {
			return true;
		}
	}

	@Test
	void logOfAnEarlierReleaseIsUpgradedByTheStartupOrByAMigration() throws SQLException {
		migrate("releases/6c034e30/schema-postgresql.sql");
		this.admin.execute("INSERT INTO submarine_log VALUES ('shop', 1, 1, 1, 1, ''), ('shop', 2, 2, 1, 1, 'kept')");
		OutboxSchema.apply(statements());
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open(this.url, false))
			.withMessageContaining("submarine_log is from an earlier release")
			.satisfies((ex) -> assertThat(ex.action()).contains("schema-postgresql.sql", "migration"));
		assertThat(open(this.url).poll(1).getLast().content().toStringUtf8()).isEqualTo("kept");

		this.admin.execute("ALTER TABLE submarine_log DROP confirmed; DROP PROCEDURE submarine_append");
		migrate("io/submarine/cluster/jdbc/schema-postgresql.sql");
		assertThat(indexes(open(this.url, false).append(new RowId(1, 1), 3, 7, DATA).rows())).containsExactly(2L, 3L);
	}

	private Statements statements() {
		Statements statements = new Statements(() -> DriverManager.getConnection(databases.direct(this.url)), 30, false,
				Clock.SYSTEM);
		this.resources.push(statements::close);
		return statements;
	}

	private void migrate(String file) {
		new ResourceDatabasePopulator(new ClassPathResource(file)).execute(this.admin.getDataSource());
	}

	/** Blocks the second transaction of one writer until the connection is closed. */
	private Connection stopConfirmations() throws SQLException {
		beforeConfirmation("PERFORM pg_advisory_xact_lock(1)");
		Connection gate = DriverManager.getConnection(databases.direct(this.url));
		this.resources.push(gate);
		try (Statement statement = gate.createStatement()) {
			statement.execute("SELECT pg_advisory_lock(1)");
		}
		return gate;
	}

	private void beforeConfirmation(String statement) {
		this.admin.execute("""
				CREATE FUNCTION fault() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN %s; RETURN NEW; END$$;
				CREATE TRIGGER fault BEFORE UPDATE ON submarine_log FOR EACH ROW WHEN (OLD.writer = %s)
				EXECUTE FUNCTION fault()""".formatted(statement, STOPPED_WRITER));
	}

	private CompletableFuture<Written> appendUntilStopped(LogStore store) {
		CompletableFuture<Written> append = async(() -> store.append(FIRST, 20, STOPPED_WRITER, DATA));
		await().atMost(LIMIT)
			.pollInterval(Duration.ofMillis(5))
			.until(() -> !this.admin.queryForList("SELECT 1 FROM pg_locks WHERE NOT granted").isEmpty());
		return append;
	}

	private static <T> CompletableFuture<T> async(Supplier<T> call) {
		return CompletableFuture.supplyAsync(call, Thread.ofPlatform()::start);
	}

	private LogStore open(String location) {
		return open(location, true);
	}

	private LogStore open(String location, boolean createSchema) {
		JdbcLogStore store = new JdbcLogStore("shop", createSchema, () -> JdbcLogStoreTests.pool(location), () -> {
		}, Duration.ZERO, Clock.SYSTEM);
		this.resources.push(store);
		store.prepare();
		return store;
	}

}
