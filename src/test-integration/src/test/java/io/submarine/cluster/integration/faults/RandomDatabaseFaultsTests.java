package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.Fault.Trait;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.FencedTasks;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.Purchases;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PatroniCluster;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.SlowFlushes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.submarine.cluster.integration.faults.FaultInjector.log;
import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.JOB_RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Injects a seeded random sequence of faults into real processes in database mode and
 * into their database. None of these faults loses a confirmed commit, so none may lose an
 * acknowledged write. {@link InstanceWorkload} constantly checks that no lock has two
 * holders and that fencing tokens increase. After each {@link FaultRound}, this class
 * checks the history, the acknowledged writes, a watch on each instance, the runs of a
 * job and the {@link FencedTasks}. The tasks and events of the {@link PurchaseWorkload}
 * are checked after each round of the long form, and at the end of the short form.
 * <p>
 * The database is distant, so each round trip and, except with Patroni, each flush is
 * delayed. On loopback, most races would be too short to occur.
 * <p>
 * The system properties {@code faults.seed} and {@code faults.duration} select the
 * sequence and its length, and {@code faults.replicas} the number of instances. The usual
 * timeout of a test does not apply, but every wait has a limit.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the faults need Linux signals and tools")
@Timeout(value = 1, unit = TimeUnit.DAYS)
class RandomDatabaseFaultsTests {

	private static final Duration FLUSH_DELAY = Duration.ofMillis(1);

	private static final Pattern RUN = Pattern.compile(JOB_RUN + "(\\S+) with token \\d+\\.");

	@RegisterExtension
	final DatabaseDeployment deployment = new DatabaseDeployment();

	private final PurchaseWorkload purchases = new PurchaseWorkload();

	private final long seed = FaultForm.seed();

	private final int replicas = Integer.getInteger("faults.replicas",
			FaultForm.choose(2, new Random(this.seed).nextInt(1, 4)));

	private final InstanceWorkload load = new InstanceWorkload(this.purchases, this.replicas);

	private int lostWrites;

	private volatile int jobRuns;

	@AfterEach
	void stopLoad() throws InterruptedException {
		// A call to a paused instance would block its thread.
		this.deployment.running().forEach((instance) -> instance.process().kill());
		this.load.stop();
	}

	@Test
	void randomFaultsLoseNoAcknowledgedWriteOnPostgres() throws Exception {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		assumeTrue(SlowFlushes.isAvailable(), "No C compiler is installed");
		try (SlowFlushes flushes = new SlowFlushes();
				FaultyDatabase database = new FaultyDatabase.Postgres(PostgresServer.start(flushes))) {
			flushes.setDelay(FLUSH_DELAY);
			run(database, List.of(Fault.values()), FaultForm.choose("0s", "25m"));
		}
	}

	@Test
	@LongFormOnly
	void randomFaultsLoseNoAcknowledgedWriteOnMariaDb() throws Exception {
		assumeTrue(MySqlServer.Product.MARIADB.isInstalled(), "MariaDB is not installed");
		assumeTrue(SlowFlushes.isAvailable(), "No C compiler is installed");
		try (SlowFlushes flushes = new SlowFlushes();
				FaultyDatabase database = new FaultyDatabase.MariaDb(
						new MySqlServer(MySqlServer.Product.MARIADB, flushes))) {
			flushes.setDelay(FLUSH_DELAY);
			run(database, Stream.of(Fault.values()).filter((fault) -> !fault.has(Trait.NEEDS_STANDBY)).toList(), "10m");
		}
	}

	@Test
	@LongFormOnly
	void randomFaultsLoseNoAcknowledgedWriteOnPatroni() throws Exception {
		assumeTrue(PatroniCluster.isInstalled(), "PostgreSQL, Patroni or etcd is not installed");
		try (FaultyDatabase database = new FaultyDatabase.Patroni()) {
			run(database, List.of(Fault.FAILOVER, Fault.CRASH, Fault.PAUSE), "5m");
		}
	}

	private void run(FaultyDatabase database, List<Fault> faults, String defaultDuration) throws Exception {
		Duration duration = FaultForm.duration(defaultDuration);
		log("Running with -Dfaults.seed=%s -Dfaults.replicas=%s -Dfaults.duration=%ss".formatted(this.seed,
				this.replicas, duration.toSeconds()));
		database.execute(Purchases.CREATE_TABLE, "GRANT ALL ON purchase TO app");
		FaultInjector injector = new FaultInjector(this.deployment, database, this.load, this.replicas);
		this.load.addBriefLock();
		injector.startCluster();
		this.purchases.start(injector.instances().getFirst());
		int number = Integer.getInteger("faults.first-round", 1);
		Iterator<FaultRound> rounds = FaultRound.sequence(faults, new Random(this.seed)).skip(number - 1L).iterator();
		long afterEssential = number + faults.stream().filter((fault) -> fault.has(Trait.ESSENTIAL)).count();
		long begun = System.nanoTime();
		while (number < afterEssential || System.nanoTime() - begun < duration.toNanos()) {
			FaultRound round = rounds.next();
			try {
				runRound(injector, round);
				if (FaultForm.choose(number + 1 >= afterEssential, true)) {
					this.purchases.check(this.deployment, database, injector.instances().getFirst());
				}
			}
			catch (Exception | AssertionError ex) {
				throw new AssertionError("Round %s %s failed with -Dfaults.seed=%s -Dfaults.replicas=%s: %s"
					.formatted(number, round, this.seed, this.replicas, ex), ex);
			}
			finally {
				log("Round %s ended after %s s with %s acknowledged writes, %s lost writes and %s job runs".formatted(
						number, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun),
						this.load.acknowledgedWrites(), this.lostWrites, this.jobRuns));
			}
			number++;
		}
	}

	private void runRound(FaultInjector injector, FaultRound round) throws Exception {
		this.load.startHistory();
		InstanceWatches watches = new InstanceWatches(this.load, injector.instances());
		this.load.awaitProgress();
		injector.run(round);
		for (Instance instance : injector.instances()) {
			List<InstanceWorkload.Write> lost = this.load.lostWrites(instance);
			this.lostWrites = lost.size();
			assertThat(lost).as("acknowledged writes that %s does not find", instance).isEmpty();
		}
		Instance instance = injector.instances().get(0);
		assertThat(this.load.finishHistory(instance).violations()).as("violations of linearizability").isEmpty();
		if (!round.has(Trait.TWO_PRIMARIES)) {
			watches.assertComplete();
		}
		int runs = checkJobRuns();
		await("a run of the job").pollInterval(Duration.ofMillis(500)).until(() -> checkJobRuns() > runs);
		FencedTasks.check(() -> String.join("\n", this.deployment.logged(FencedTasks.PREFIX)));
		this.load.deleteOldKeys(instance);
		this.load.assertNoFailures();
	}

	/**
	 * Verifies that no scheduled run has started twice, and returns the number of runs.
	 */
	private int checkJobRuns() throws IOException {
		List<String> runs = RUN.matcher(String.join("\n", this.deployment.logged(JOB_RUN)))
			.results()
			.map((run) -> run.group(1))
			.toList();
		assertThat(runs).as("the scheduled times that have started").doesNotHaveDuplicates();
		this.jobRuns = runs.size();
		return this.jobRuns;
	}

}
