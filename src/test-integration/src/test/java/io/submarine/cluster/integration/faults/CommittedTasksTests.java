package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.submarine.cluster.integration.history.PurchaseHistory.Run;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.Purchases;
import io.submarine.cluster.integration.processes.TestFolder;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static io.submarine.cluster.integration.processes.Purchases.ABSENT;
import static io.submarine.cluster.integration.processes.Purchases.DONE;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the tasks of a committed transaction while their instance is delayed, frozen or
 * dead. The tests of each mode share two processes.
 */
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
@ParameterizedClass
@EnumSource(CommittedTasksTests.Mode.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CommittedTasksTests {

	/**
	 * Leaves time for the frozen instance's turn at the log, and its lease, to expire.
	 */
	private static final Duration FREEZE_LIMIT = Duration.ofSeconds(20);

	private static final AtomicLong numbers = new AtomicLong();

	private static final AtomicBoolean failed = new AtomicBoolean();

	@RegisterExtension
	static final AfterEachCallback failures = (test) -> test.getExecutionException().ifPresent((_) -> failed.set(true));

	private static PostgresServer postgres;

	private static String url;

	private static DatabaseDeployment deployment;

	private static Instance healthy;

	private static Instance victim;

	@Parameter
	Mode mode;

	@BeforeAll
	static void startPostgres() {
		postgres = PostgresServer.start();
	}

	@AfterAll
	static void stopPostgres() {
		postgres.close();
	}

	@BeforeParameterizedClassInvocation
	static void startInstances(Mode mode) throws IOException {
		url = postgres.createDatabase();
		admin().execute(Purchases.CREATE_TABLE);
		deployment = new DatabaseDeployment();
		deployment.open(TestFolder.create("CommittedTasksTests." + mode));
		// The victim's own user lets a trigger recognize its statements.
		String user = "victim" + numbers.incrementAndGet();
		admin().execute("CREATE USER %1$s SUPERUSER PASSWORD '%1$s'".formatted(user));
		String victimUrl = url.replaceFirst("\\?.*", "?user=%1$s&password=%1$s".formatted(user));
		if (mode == Mode.DATABASE) {
			healthy = deployment.start(url, List.of("purchases=true"));
			victim = deployment.start(victimUrl, List.of("purchases=true"));
		}
		else {
			String server = "127.0.0.1:" + FreePorts.next();
			String open = "submarine.cluster.security.mode=none";
			healthy = deployment.start(server, url, List.of("purchases=true", open, "submarine.cluster.data-dir=data"));
			victim = deployment.start(server, victimUrl,
					List.of("purchases=true", open, "submarine.cluster.role=client"));
		}
	}

	@AfterParameterizedClassInvocation
	static void stopInstances() throws IOException {
		deployment.close(failed.getAndSet(false));
	}

	@BeforeEach
	void awaitInstances() {
		healthy.awaitAvailable();
		victim.awaitAvailable();
	}

	@Test
	void taskIsFoundInTheFirstCallbackAfterTheCommit() {
		for (int i = 0; i < 5; i++) {
			long number = numbers.incrementAndGet();
			assertThat(victim.call("transaction put:%1$s:cart-%1$s find:cart-%1$s".formatted(number)))
				.isEqualTo(DONE + " " + number);
		}
	}

	@Test
	void taskIsFoundFromEveryInstanceBeforeTheCommittingThreadContinues() {
		for (Instance reader : List.of(healthy, victim)) {
			long number = numbers.incrementAndGet();
			CompletableFuture<String> call = commitAndHold("put:%1$s:cart-%1$s".formatted(number), number);
			String found = reader.call("find cart-" + number);
			victim.call("release");
			assertThat(call.join()).isEqualTo(DONE);
			assertThat(found).as("the reminder on %s", reader).isEqualTo(Long.toString(number));
		}
	}

	/**
	 * The victim freezes while the database deletes its rows from the outbox. If the row
	 * locks lasted until the victim's next message, they could block other relays.
	 */
	@Test
	void frozenInstanceDoesNotStopTheTasksOfAHealthyInstance() throws Exception {
		List<Long> receipts = Stream.generate(numbers::incrementAndGet).limit(20).toList();
		try {
			freezeVictimInADeletion();
			CompletableFuture<List<String>> responses = CompletableFuture.supplyAsync(() -> receipts.stream()
				.map((number) -> healthy.call("transaction receipt:%s:tenant".formatted(number)))
				.toList(), Thread::startVirtualThread);
			await("the receipts of the healthy instance").atMost(FREEZE_LIMIT)
				.untilAsserted(() -> assertThat(
						PurchaseWorkload.runs(deployment).stream().map(Run::number).filter(receipts::contains))
					.containsExactlyElementsOf(receipts));
			assertThat(responses.join()).containsOnly(DONE);
		}
		finally {
			victim.process().resume();
		}
		awaitEmptyOutbox();
	}

	/** Runs last, so that the victim does not have to restart. */
	@Test
	@Order(Integer.MAX_VALUE)
	void laterCallsWinAfterACrashDirectlyAfterACommit() {
		long put = numbers.incrementAndGet();
		long cancel = numbers.incrementAndGet();
		long later = numbers.incrementAndGet();
		var _ = commitAndHold("put:%s:paid cancel:%s:refilled".formatted(put, cancel), put);

		victim.process().kill();

		assertThat(healthy.call("direct cancel:0:paid")).isEqualTo(DONE);
		assertThat(healthy.call("direct put:%s:refilled".formatted(later))).isEqualTo(DONE);
		awaitEmptyOutbox();
		assertThat(healthy.call("find paid")).isEqualTo(ABSENT);
		assertThat(healthy.call("find refilled")).isEqualTo(Long.toString(later));
	}

	/** Returns when the victim has committed, and is blocked in its first callback. */
	private static CompletableFuture<String> commitAndHold(String changes, long number) {
		CompletableFuture<String> call = CompletableFuture
			.supplyAsync(() -> victim.call("transaction " + changes + " hold"), Thread::startVirtualThread);
		await("the commit").failFast(call::isDone).until(() -> count("purchase WHERE number = " + number) == 1);
		return call;
	}

	private static void freezeVictimInADeletion() throws Exception {
		// The table is created in the background, and a transaction waits for it.
		assertThat(victim.call("transaction receipt:" + numbers.incrementAndGet())).isEqualTo(DONE);
		admin().execute("""
				CREATE FUNCTION pass_gate() RETURNS trigger LANGUAGE plpgsql AS
					'BEGIN PERFORM pg_advisory_xact_lock_shared(42); RETURN NULL; END';
				CREATE TRIGGER gate AFTER DELETE ON submarine_outbox FOR EACH ROW
					WHEN (session_user LIKE 'victim%') EXECUTE FUNCTION pass_gate()
				""");
		try (Connection gate = DriverManager.getConnection(url); Statement statement = gate.createStatement()) {
			statement.execute("SELECT pg_advisory_lock(42)");
			// A sweep of the healthy instance can delete a row before the victim does.
			await("a deletion by the victim").until(() -> {
				if (count("pg_locks WHERE locktype = 'advisory' AND objid = 42 AND NOT granted") > 0) {
					return true;
				}
				Thread.startVirtualThread(
						() -> victim.call("transaction receipt:%s:other".formatted(numbers.incrementAndGet())));
				return false;
			});
			victim.process().pause();
		}
	}

	private static void awaitEmptyOutbox() {
		await("an empty outbox").until(() -> count("submarine_outbox") == 0);
	}

	private static long count(String rows) {
		return admin().queryForObject("SELECT COUNT(*) FROM " + rows, Long.class);
	}

	private static JdbcTemplate admin() {
		return new JdbcTemplate(new DriverManagerDataSource(url));
	}

	enum Mode {

		DATABASE, SERVER_LIST

	}

}
