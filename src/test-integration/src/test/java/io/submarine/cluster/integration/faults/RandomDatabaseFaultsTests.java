package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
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
 * history, the lost writes and the runs of a job.
 * <p>
 * The system properties {@code faults.seed} and {@code faults.duration} select the
 * sequence and its length. The usual timeout of a test does not apply, but every wait has
 * a limit.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "partitions need the /proc file system")
@Timeout(value = 1, unit = TimeUnit.DAYS)
class RandomDatabaseFaultsTests {

	private static final long SHORT_FORM_SEED = 10;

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

	private void run(FaultyDatabase database, List<Fault> faults, String defaultDuration) throws IOException {
		Duration duration = DurationStyle.detectAndParse(System.getProperty("faults.duration", defaultDuration),
				ChronoUnit.SECONDS);
		log("Running with -Dfaults.seed=%s -Dfaults.duration=%ss".formatted(this.seed, duration.toSeconds()));
		FaultInjector injector = new FaultInjector(this.deployment, database, this.load);
		this.load.addBriefLock();
		injector.startCluster();
		Random random = new Random(this.seed);
		int first = Integer.getInteger("faults.first-round", 1);
		Iterator<FaultRound> rounds = Stream.generate(() -> FaultRound.shuffle(faults, random))
			.flatMap(List::stream)
			.skip(first - 1L)
			.iterator();
		long essential = faults.stream().filter((fault) -> fault.has(Trait.ESSENTIAL)).count();
		long begun = System.nanoTime();
		for (int number = first; number < first + essential
				|| System.nanoTime() - begun < duration.toNanos(); number++) {
			FaultRound round = rounds.next();
			try {
				runRound(injector, round);
			}
			catch (Exception | AssertionError ex) {
				throw new AssertionError(
						"Round %s %s failed with -Dfaults.seed=%s: %s".formatted(number, round, this.seed, ex), ex);
			}
			log("Passed round %s after %s s with %s takeovers, %s reports of data loss, %s of %s writes lost, and %s job runs"
				.formatted(number, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun), this.load.takeovers(),
						lossReports().size(), this.lostWrites, this.load.acknowledgedWrites(), checkJobRuns()));
		}
		assertThat(this.load.takeovers()).as("takeovers").isPositive();
	}

	private void runRound(FaultInjector injector, FaultRound round) throws Exception {
		long firstRevision = this.load.highestRevision();
		this.load.startHistory();
		this.load.awaitProgress();
		injector.run(round);
		int runs = checkJobRuns();
		await("a run of the job").pollInterval(Duration.ofMillis(500)).until(() -> checkJobRuns() > runs);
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
			.map((line) -> OffsetDateTime.parse(line.split(" ", -1)[1]).toInstant())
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
