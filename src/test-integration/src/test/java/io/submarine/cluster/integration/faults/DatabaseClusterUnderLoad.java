package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.DatabaseInstanceMain;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives each test an empty PostgreSQL database, and sends load through every instance
 * that the test starts. The long form uses the default database lease.
 */
abstract class DatabaseClusterUnderLoad {

	static final List<String> LEASE = FaultForm.choose(List.of("submarine.cluster.database.lease=10s"), List.of());

	/** The default grace period of Kubernetes. */
	static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

	/** The average for a process, including the events of the other instances. */
	private static final int MAX_LINES_PER_PROCESS = 18;

	static PostgresServer postgres;

	@RegisterExtension
	final DatabaseDeployment deployment = new DatabaseDeployment();

	final InstanceWorkload load = new InstanceWorkload();

	final String url = postgres.createDatabase();

	long eventNanos;

	private long tokenBeforeEvent;

	@BeforeAll
	static void startPostgres() {
		postgres = PostgresServer.start();
	}

	@AfterAll
	static void stopPostgres() {
		postgres.close();
	}

	@AfterEach
	void stopLoad() throws InterruptedException {
		this.load.stop();
	}

	/**
	 * Starts instances, and makes each server hold a lock. Returns the servers, starting
	 * with the Raft leader.
	 */
	List<Instance> startCluster(int count, String... properties) throws IOException {
		this.load.startHistory();
		start(count, properties).forEach(Instance::awaitAvailable);
		int servers = Math.min(count, 3);
		this.deployment.awaitServers(servers).forEach(this.load::addLockHeldBy);
		this.load.awaitProgress();
		beginEvent();
		return this.deployment.awaitServers(servers);
	}

	List<Instance> start(int count, String... properties) throws IOException {
		List<String> all = new ArrayList<>(LEASE);
		all.addAll(List.of(properties));
		List<Instance> started = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			started.add(this.deployment.start(this.url, all));
		}
		started.forEach(this.load::add);
		return started;
	}

	static void stop(List<Instance> instances) {
		instances.forEach((instance) -> instance.process().beginToTerminate());
		awaitExit(instances);
	}

	static void awaitExit(List<Instance> instances) {
		instances
			.forEach((instance) -> assertThat(instance.process().awaitEnd(GRACE_PERIOD)).as("exit code of %s", instance)
				.hasValue(143));
	}

	/** Pauses all instances first, so that none of them reacts to the other crashes. */
	static void kill(List<Instance> instances) {
		instances.forEach((instance) -> instance.process().pause());
		instances.forEach((instance) -> instance.process().kill());
	}

	void beginEvent() {
		this.eventNanos = System.nanoTime();
		this.tokenBeforeEvent = this.load.highestToken();
	}

	void awaitNewLockHolders() {
		this.load.awaitAllLocksAcquiredAfter(this.tokenBeforeEvent);
	}

	Duration measurePause(String event, int limitSeconds) {
		this.load.awaitProgress();
		Duration pause = this.load.longestPause(this.eventNanos);
		FaultForm.assertWithin(Duration.ofSeconds(limitSeconds), "pause of writes (" + event + ")", 0, pause.toNanos());
		return pause;
	}

	void assertLocksKept() throws IOException {
		assertThat(this.deployment.logged(DatabaseInstanceMain.LOST)).isEmpty();
	}

	void assertEntriesKept() {
		Instance instance = this.deployment.running().get(0);
		instance.awaitAvailable();
		assertThat(this.load.takeLostWrites(instance)).as("lost writes").isEmpty();
		this.load.checkHistory(instance);
	}

	void assertEntriesKeptWithoutReport() {
		assertEntriesKept();
		assertThat(dataLossReports()).as("reports of possible data loss").isZero();
	}

	/** Verifies that no write has failed, and that no lock or entry was lost. */
	void assertUninterrupted() throws IOException {
		assertThat(this.deployment.logged(DatabaseInstanceMain.WRITE_FAILED)).isEmpty();
		assertLocksKept();
		assertEntriesKeptWithoutReport();
	}

	/**
	 * Verifies that the instances have logged only a few lines for each startup and no
	 * warning, and that the lines use the configured name and the documented roles.
	 */
	void assertCalmLog() throws IOException {
		// The workload deliberately waits for locks that are never released.
		assertThat(this.deployment.logged(" WARN ")).allMatch((line) -> line.contains("The thread continues to wait"));
		assertThat(this.deployment.logged(" ERROR ")).isEmpty();
		List<String> lines = this.deployment.logged(" INFO ")
			.stream()
			.filter((line) -> line.contains(" io.submarine.cluster.internal."))
			.toList();
		int startups = this.deployment.logged("in cluster 'shop' (database mode)").size();
		assertThat(lines).hasSizeBetween(1, MAX_LINES_PER_PROCESS * startups)
			.noneMatch(Pattern.compile(" : .*('submarine-server|CLIENT|FOLLOWER|[Vv]oter|this client)").asPredicate());
	}

	long dataLossReports() {
		return this.deployment.running().stream().mapToLong((server) -> Long.parseLong(server.call("losses"))).sum();
	}

}
