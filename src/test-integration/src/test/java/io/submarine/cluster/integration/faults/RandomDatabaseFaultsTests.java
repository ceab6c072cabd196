package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.Fault.Trait;
import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PatroniCluster;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.convert.DurationStyle;

import static io.submarine.cluster.integration.faults.FaultInjector.log;
import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.JOB_RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Injects a seeded random sequence of faults into real processes in database mode and
 * into their database. {@link InstanceWorkload} constantly checks for a second cluster
 * and for second holders of locks. After each {@link FaultRound}, this class checks the
 * history, the lost writes, a watch on each instance and the runs of a job. A takeover by
 * the survivor of two servers excuses no violation in any of these checks.
 * <p>
 * A run must spend at least half of its time with two instances, and a long run must
 * cover each fault for two servers. If the random sequence has not achieved that, the run
 * continues with a limited number of further rounds.
 * <p>
 * The system properties {@code faults.seed} and {@code faults.duration} select the
 * sequence and its length. The usual timeout of a test does not apply, but every wait has
 * a limit.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "partitions need the /proc file system")
@Timeout(value = 1, unit = TimeUnit.DAYS)
class RandomDatabaseFaultsTests {

	private static final long SHORT_FORM_SEED = 10;

	/** A run of at least this duration must cover each fault for two servers. */
	private static final Duration LONG_RUN = Duration.ofMinutes(10);

	private static final int MAX_EXTRA_ROUNDS = 20;

	/**
	 * A part of the error that {@code docs/troubleshooting.md} quotes for lost writes.
	 */
	private static final String LOSS_REPORT = "has taken over the cluster";

	private static final Pattern RUN = Pattern.compile(JOB_RUN + "(\\S+) (since \\S+ with token \\d+)\\.");

	@RegisterExtension
	final DatabaseDeployment deployment = new DatabaseDeployment();

	private final InstanceWorkload load = new InstanceWorkload();

	private final long seed = Long.getLong("faults.seed",
			FaultForm.choose(SHORT_FORM_SEED, System.currentTimeMillis()));

	/** When the last check began. Earlier reports cannot explain a later loss. */
	private long checkedNanos = System.nanoTime();

	private long lostWrites;

	private long begunNanos;

	@AfterEach
	void stopLoad() throws InterruptedException {
		// A call to a paused instance would block its thread.
		this.deployment.running().forEach((instance) -> instance.process().kill());
		this.load.stop();
	}

	@Test
	void randomFaultsCauseNoSplitBrainOrUnreportedDataLossOnPostgres() throws Exception {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		try (FaultyDatabase database = new FaultyDatabase.Postgres()) {
			run(database, List.of(Fault.values()), FaultForm.choose("0s", "25m"));
		}
	}

	@Test
	@LongFormOnly
	void randomFaultsCauseNoSplitBrainOrUnreportedDataLossOnMariaDb() throws Exception {
		assumeTrue(MySqlServer.Product.MARIADB.isInstalled(), "MariaDB is not installed");
		try (FaultyDatabase database = new FaultyDatabase.MariaDb()) {
			run(database, Stream.of(Fault.values()).filter((fault) -> !fault.has(Trait.NEEDS_STANDBY)).toList(), "10m");
		}
	}

	@Test
	@LongFormOnly
	void randomFaultsCauseNoSplitBrainOrUnreportedDataLossOnPatroni() throws Exception {
		assumeTrue(PatroniCluster.isInstalled(), "PostgreSQL, Patroni or etcd is not installed");
		try (FaultyDatabase database = new FaultyDatabase.Patroni()) {
			run(database, List.of(Fault.FAILOVER_DURING_TAKEOVER, Fault.FAILOVER, Fault.CRASH, Fault.PARTITION), "5m");
		}
	}

	private void run(FaultyDatabase database, List<Fault> faults, String defaultDuration) throws IOException {
		Duration duration = DurationStyle.detectAndParse(System.getProperty("faults.duration", defaultDuration),
				ChronoUnit.SECONDS);
		log("Running with -Dfaults.seed=%s -Dfaults.duration=%ss".formatted(this.seed, duration.toSeconds()));
		TwoServerCoverage coverage = new TwoServerCoverage();
		FaultInjector injector = new FaultInjector(this.deployment, database, this.load, coverage);
		this.load.addBriefLock();
		injector.startCluster();
		int number = Integer.getInteger("faults.first-round", 1);
		Iterator<FaultRound> rounds = FaultRound.sequence(faults, new Random(this.seed)).skip(number - 1L).iterator();
		long afterEssential = number + faults.stream().filter((fault) -> fault.has(Trait.ESSENTIAL)).count();
		this.begunNanos = System.nanoTime();
		while (number < afterEssential || System.nanoTime() - this.begunNanos < duration.toNanos()) {
			runAndReport(injector, number++, rounds.next(), coverage);
		}
		List<Fault> required = (duration.compareTo(LONG_RUN) >= 0) ? faults : List.of();
		Random random = new Random(this.seed);
		for (int i = 0; i < MAX_EXTRA_ROUNDS
				&& (coverage.percentOfTime() < 50 || !coverage.missing(required).isEmpty()); i++) {
			Fault fault = coverage.missing(required).stream().findFirst().orElse(Fault.CRASH_OF_ONE);
			runAndReport(injector, number++, FaultRound.of(fault, List.of(), 2, random), coverage);
		}
		assertThat(coverage.percentOfTime()).as("percentage of the time with two instances").isGreaterThanOrEqualTo(50);
		assertThat(coverage.missing(required)).as("faults that were not covered with two servers").isEmpty();
		assertThat(this.deployment.survivorTakeovers()).as("takeovers by the survivor of two servers").isNotEmpty();
		if (faults.contains(Fault.ALL_MACHINES_LOST)) {
			assertThat(this.load.takeovers()).as("other takeovers").isPositive();
		}
	}

	private void runAndReport(FaultInjector injector, int number, FaultRound round, TwoServerCoverage coverage)
			throws IOException {
		try {
			runRound(injector, round);
		}
		catch (Exception | AssertionError ex) {
			throw new AssertionError(
					"Round %s %s failed with -Dfaults.seed=%s: %s".formatted(number, round, this.seed, ex), ex);
		}
		log(("Passed round %s after %s s with %s takeovers by a survivor, %s other takeovers, %s reports of data loss, "
				+ "%s of %s writes lost, %s job runs, and %s")
			.formatted(number, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - this.begunNanos),
					this.deployment.survivorTakeovers().size(), this.load.takeovers(), lossReports().size(),
					this.lostWrites, this.load.acknowledgedWrites(), checkJobRuns(), coverage));
	}

	private void runRound(FaultInjector injector, FaultRound round) throws Exception {
		this.load.startHistory();
		injector.resize(round.instances());
		long firstRevision = this.load.highestRevision();
		long takeovers = this.load.takeovers();
		InstanceWatches watches = new InstanceWatches(this.load, injector.instances());
		this.load.awaitProgress();
		injector.run(round);
		int runs = checkJobRuns();
		await("a run of the job").pollInterval(Duration.ofMillis(500)).until(() -> checkJobRuns() > runs);
		if (this.load.takeovers() == takeovers) {
			watches.assertComplete();
		}
		else {
			assertThat(round.keepsRevisions()).as("the revisions have jumped although a server has survived").isFalse();
		}
		Instance instance = injector.instances().get(0);
		checkWrites(instance, round, firstRevision);
		this.load.deleteOldKeys(instance);
		this.load.assertNoFailures();
	}

	private void checkWrites(Instance instance, FaultRound round, long firstRevision) throws IOException {
		long previousCheck = this.checkedNanos;
		this.checkedNanos = System.nanoTime();
		HistoryRecorder history = this.load.finishHistory(instance);
		long firstTakeover = this.load.servedUntil(firstRevision);
		List<InstanceWorkload.Write> lost = this.load.takeLostWrites(instance);
		long lastReport = lossReports().stream().reduce(Long.MIN_VALUE, Math::max);
		if (lastReport > previousCheck && !round.keepsEntries()) {
			assertThat(lost).as("writes that were lost after the last report")
				.noneMatch((write) -> write.sent() > lastReport);
			assertThat(history.violationsUntil(firstTakeover)).as("violations before the takeover").isEmpty();
		}
		else {
			assertThat(lost).as("writes that were lost without a report, or by a fault that must keep them").isEmpty();
			assertThat(history.violations()).as("violations of linearizability").isEmpty();
		}
		this.lostWrites += lost.size();
	}

	/**
	 * Returns when takeovers have reported lost writes, as values of
	 * {@link System#nanoTime()}. Unlike the metric, the log survives a crash.
	 */
	private List<Long> lossReports() throws IOException {
		return this.deployment.logged(LOSS_REPORT)
			.stream()
			.filter((line) -> line.contains(" ERROR "))
			.map(DatabaseDeployment::timeOf)
			.map((time) -> System.nanoTime() - Duration.between(time, Instant.now()).toNanos())
			.toList();
	}

	/**
	 * Verifies that no scheduled run has started twice, and returns the number of runs.
	 */
	private int checkJobRuns() throws IOException {
		Map<String, String> runs = new HashMap<>();
		RUN.matcher(String.join("\n", this.deployment.logged(JOB_RUN)))
			.results()
			.forEach((run) -> assertThat(runs.computeIfAbsent(run.group(1), (time) -> run.group(2)))
				.as("the only run for %s", run.group(1))
				.isEqualTo(run.group(2)));
		return runs.size();
	}

}
