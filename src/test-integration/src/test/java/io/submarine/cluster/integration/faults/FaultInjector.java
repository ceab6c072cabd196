package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.Fault.Trait;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.TcpProxy;
import io.submarine.cluster.integration.processes.TcpProxy.Latency;
import io.submarine.cluster.integration.processes.TcpProxy.State;
import io.submarine.cluster.testing.DatabaseServer;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Acts as the platform of a deployment in database mode. It starts and stops the
 * instances, injects each {@link Fault}, and repairs the fault again.
 */
final class FaultInjector {

	/**
	 * Half of the default. The lease must exceed three statement timeouts. Otherwise, it
	 * would expire even if the library mistook a canceled commit for a renewal.
	 */
	static final Duration LEASE = Duration.ofSeconds(15);

	private static final int MAX_INSTANCES = 5;

	private static final int MAX_SERVERS = 3;

	private static final Duration SHUTDOWN_LIMIT = Duration.ofMinutes(2);

	private static final Repair NOTHING = () -> {
	};

	private final DatabaseDeployment deployment;

	private final FaultyDatabase database;

	private final InstanceWorkload load;

	/** The instances that must be available when all faults have been repaired. */
	private final List<Instance> instances = new ArrayList<>();

	private final List<Instance> stopping = new ArrayList<>();

	/** The instances that were launched in the current round. */
	private final Set<Instance> launched = new HashSet<>();

	private final Random random = new Random();

	private final TwoServerCoverage coverage;

	/** When the first fault of the current round was fully in effect. */
	private Instant injected = Instant.MIN;

	FaultInjector(DatabaseDeployment deployment, FaultyDatabase database, InstanceWorkload load,
			TwoServerCoverage coverage) {
		this.coverage = coverage;
		this.deployment = deployment;
		this.database = database;
		this.load = load;
	}

	static void log(String message) {
		System.out.println(OffsetDateTime.now(ZoneId.systemDefault()) + " " + message);
	}

	List<Instance> instances() {
		return List.copyOf(this.instances);
	}

	void startCluster() throws IOException {
		this.deployment.useClusterProxies();
		resize(2);
		this.deployment.dump(this.database.adminUrl());
	}

	/** Scales a healthy cluster, and waits until it has all of its servers. */
	void resize(int count) throws IOException {
		if (count != this.instances.size()) {
			scaleTo(count);
			awaitRecovery(false);
		}
	}

	/**
	 * Injects and repairs the faults of a round, and waits until the cluster has
	 * recovered.
	 */
	void run(FaultRound round) throws Exception {
		this.random.setSeed(round.seed());
		if (this.random.nextInt(8) == 0) {
			log("Dumping the database");
			this.deployment.dump(this.database.adminUrl());
		}
		Fault first = round.first();
		if (first.has(Trait.TWO_SERVERS)) {
			assertThat(this.deployment.running()).hasSize(2);
			log("The Raft leader is " + this.deployment.awaitServers(2).get(0));
		}
		Map<Instance, Long> tokens = new HashMap<>();
		if (first == Fault.CRASH_OF_ONE && round.keepsRevisions()) {
			this.instances.forEach((instance) -> tokens.put(instance, this.load.tokenOfOwnLock(instance)));
		}
		this.injected = Instant.now();
		List<Repair> repairs = new ArrayList<>();
		for (FaultRound.Step step : round.steps()) {
			log("Injecting " + step);
			repairs.add(inject(step.fault()));
			observe(step.duration());
		}
		tokens.keySet().removeIf((instance) -> !instance.process().isAlive());
		log("Repairing the faults");
		for (Repair repair : shuffled(repairs)) {
			repair.run();
		}
		awaitRecovery(round.has(Trait.DATABASE));
		tokens.forEach((survivor, token) -> assertThat(this.load.tokenOfOwnLock(survivor))
			.as("token of the lock that %s held before the crash", survivor)
			.isEqualTo(token));
		if (round.keepsRevisions()) {
			long takeovers = survivorTakeoversSince(this.injected);
			assertThat(first != Fault.SLOW_LINK || takeovers <= 1).as("a slow link has caused %s takeovers", takeovers)
				.isTrue();
			this.coverage.add(first, takeovers);
		}
	}

	private long survivorTakeoversSince(Instant time) throws IOException {
		return this.deployment.survivorTakeovers().stream().filter(time::isBefore).count();
	}

	/** Leaves the faults in effect, but fails as soon as the load detects a violation. */
	private void observe(Duration duration) {
		long begun = System.nanoTime();
		await("the end of the fault").failFast(this.load::assertNoFailures)
			.until(() -> System.nanoTime() - begun >= duration.toNanos());
	}

	private Repair inject(Fault fault) throws Exception {
		return switch (fault) {
			case CRASH -> crash(someInstances(), false);
			case LOST_DISKS -> crash(someInstances(), true);
			case PAUSE -> pause(someInstances());
			case PARTITION -> partition();
			case ALL_MACHINES_LOST -> loseAllMachines();
			case ROLLING_UPDATE -> rollOut(true);
			case ROLLOUT_WITHOUT_PROBES -> rollOut(false);
			case SCALING ->
				scaleTo(1 + (this.instances.size() + this.random.nextInt(MAX_INSTANCES - 1)) % MAX_INSTANCES);
			case SCALING_TO_ZERO -> scaleTo(0);
			case DATABASE_RESTART -> crashDatabase();
			case DATABASE_PAUSE -> pauseDatabase(this.database.primary());
			case DATABASE_STANDBY_PAUSE -> pauseDatabase(postgres().standby());
			case DATABASE_PARTITION -> partitionDatabase();
			case REVOKED_PRIVILEGES -> revokePrivileges();
			case RESTORE -> restore();
			case FAILOVER -> {
				this.database.primary().crash();
				yield failOver(List.of());
			}
			case PARTIAL_FAILOVER -> failOver(someInstances());
			case ZONE_FAILOVER -> failOverToOtherZone();
			case CRASH_OF_ONE -> crash(List.of(oneInstance()), this.random.nextInt(3) == 0);
			case SILENT_LOSS_OF_ONE -> loseSilently(oneInstance());
			case PAUSE_OF_ONE -> pause(List.of(oneInstance()));
			case PARTITION_OF_TWO -> isolate(oneInstance());
			case REFUSED_CONNECTIONS -> refuseConnections();
			case SLOW_LINK -> slowDownLinks();
			case FAILOVER_DURING_TAKEOVER -> failOverDuringTakeover();
		};
	}

	private Repair crash(List<Instance> victims, boolean loseDisks) throws IOException {
		for (Instance victim : victims) {
			victim.crash();
		}
		if (loseDisks) {
			for (Instance victim : victims) {
				victim.deleteDisk();
			}
		}
		return restartOf(victims);
	}

	private Repair restartOf(List<Instance> victims) {
		return () -> {
			for (Instance victim : victims) {
				// An overlapping fault may have replaced or restarted the instance.
				if (this.instances.contains(victim) && !victim.process().isAlive()) {
					victim.restart();
					this.launched.add(victim);
				}
			}
		};
	}

	private Repair loseSilently(Instance victim) throws IOException {
		Repair partition = isolate(victim);
		victim.process().kill();
		victim.deleteDisk();
		return partition.andThen(restartOf(List.of(victim)));
	}

	private Repair isolate(Instance victim) {
		this.deployment.partition(Map.of(victim, 1));
		return () -> this.deployment.partition(Map.of());
	}

	private Repair refuseConnections() throws IOException {
		List<TcpProxy> ports = this.instances.stream().map(Instance::clusterPort).toList();
		for (TcpProxy port : ports) {
			port.closePort();
		}
		ports.forEach((port) -> port.set(State.REJECTING));
		return () -> {
			for (TcpProxy port : ports) {
				port.set(State.OPEN);
				port.openPort();
			}
		};
	}

	private Repair slowDownLinks() {
		List<TcpProxy> ports = this.instances.stream().map(Instance::clusterPort).toList();
		ports.forEach((port) -> port.set(Latency.SLOW_LINK));
		// A slow link takes longer than an outage to have any effect.
		observe(LEASE.dividedBy(3));
		return () -> ports.forEach((port) -> port.set(Latency.NONE));
	}

	/**
	 * Crashes the primary at about the time at which a server claims the cluster's row.
	 * That is immediately after a crash, and about two seconds into a partition.
	 */
	private Repair failOverDuringTakeover() throws IOException, InterruptedException {
		Instant begun = this.injected;
		long takeovers = this.load.takeovers();
		boolean crashes = this.random.nextBoolean();
		Repair instance = crashes ? crash(List.of(oneInstance()), false) : isolate(oneInstance());
		long offset = crashes ? this.random.nextLong(300) : this.random.nextLong(1_900, 2_400);
		TimeUnit.MILLISECONDS.sleep(offset);
		// A takeover that has already finished does not count as an overlap.
		this.injected = Instant.now();
		this.database.primary().crash();
		log("The primary has crashed %s ms after the %s".formatted(offset,
				crashes ? "server" : "start of the partition"));
		Repair failover = failOver(List.of());
		log("The failover is complete");
		await("a takeover").failFast(this.load::assertNoFailures)
			.until(() -> survivorTakeoversSince(begun) > 0 || this.load.takeovers() > takeovers);
		return instance.andThen(failover);
	}

	private static Repair pause(List<Instance> instances) {
		List<OwnedProcess> victims = instances.stream().map(Instance::process).toList();
		victims.forEach((victim) -> victim.signalIfAlive("STOP"));
		return () -> victims.forEach((victim) -> victim.signalIfAlive("CONT"));
	}

	private Repair partition() {
		Map<Instance, Integer> zones = new HashMap<>();
		int count = this.random.nextInt(2, 4);
		shuffled(this.instances).forEach((instance) -> zones.put(instance, (zones.size() + 1) % count));
		log("The zones are " + zones);
		this.deployment.partition(zones);
		return () -> this.deployment.partition(Map.of());
	}

	private Repair loseAllMachines() throws IOException {
		int count = this.instances.size();
		for (Instance instance : this.instances) {
			instance.remove();
		}
		this.instances.clear();
		return scaleTo(count);
	}

	private Repair rollOut(boolean withProbes) throws IOException {
		for (Instance old : shuffled(this.instances)) {
			Instance successor = start();
			if (withProbes) {
				successor.awaitAvailable();
			}
			stop(old);
		}
		return NOTHING;
	}

	private Repair scaleTo(int count) throws IOException {
		shuffled(this.instances).stream().skip(count).forEach(this::stop);
		while (this.instances.size() < count) {
			start();
		}
		return NOTHING;
	}

	private Repair crashDatabase() {
		this.database.primary().crash();
		return this.database.primary()::restart;
	}

	private static Repair pauseDatabase(DatabaseServer server) {
		server.pause();
		return server::resume;
	}

	private Repair partitionDatabase() {
		List<Instance> victims = someInstances();
		State state = this.random.nextBoolean() ? State.STALLED : State.REJECTING;
		log("Their connections are " + state);
		victims.forEach((victim) -> victim.database().set(state));
		return () -> victims.forEach((victim) -> victim.database().set(State.OPEN));
	}

	private Repair revokePrivileges() throws IOException, SQLException {
		String privileges = shuffled(List.of("SELECT, INSERT, UPDATE, DELETE", "UPDATE", "INSERT, DELETE")).get(0);
		log("Revoking " + privileges);
		this.database.revoke(privileges);
		scaleTo(Math.min(this.instances.size() + 1, MAX_INSTANCES));
		return this.database::grantAll;
	}

	/**
	 * Returns when the cluster has noticed the restore, so that instances may start
	 * again.
	 */
	private Repair restore() throws SQLException {
		long revision = this.database.readClusterRow("revision");
		this.deployment.restore(this.database.adminUrl());
		await("a correction of the restored row").failFast(this.load::assertNoFailures)
			.until(() -> this.database.readClusterRow("revision") > revision);
		return NOTHING;
	}

	private Repair failOver(List<Instance> leftBehind) {
		Runnable replaceOldPrimary = this.database.failOver();
		redirectAllExcept(leftBehind);
		return () -> {
			redirectAllExcept(List.of());
			replaceOldPrimary.run();
		};
	}

	private void redirectAllExcept(List<Instance> leftBehind) {
		Stream.concat(this.instances.stream(), this.stopping.stream())
			.filter((instance) -> !leftBehind.contains(instance))
			.forEach((instance) -> instance.database().redirect(this.database.primary().port()));
	}

	private Repair failOverToOtherZone() throws IOException {
		Instance follower = this.deployment.awaitServers(MAX_SERVERS).get(this.random.nextInt(1, MAX_SERVERS));
		log("The zone of the new primary contains " + follower);
		long takeovers = this.load.takeovers();
		this.deployment.partition(Map.of(follower, 1));
		Repair failover = failOver(this.instances.stream().filter((other) -> !other.equals(follower)).toList());
		await("a takeover by " + follower).failFast(this.load::assertNoFailures)
			.until(() -> this.load.takeovers() > takeovers);
		observe(LEASE.dividedBy(3));
		return () -> {
			this.deployment.partition(Map.of());
			failover.run();
		};
	}

	private FaultyDatabase.Postgres postgres() {
		return (FaultyDatabase.Postgres) this.database;
	}

	/**
	 * Waits until all instances serve again. An instance that has exited is restarted
	 * only if it was launched around a fault of the database, and only once.
	 */
	private void awaitRecovery(boolean startupMayFail) throws IOException {
		for (Instance instance : this.stopping) {
			assertThat(instance.process().awaitEnd(SHUTDOWN_LIMIT)).as("exit code of %s", instance).isPresent();
			instance.remove();
		}
		this.stopping.clear();
		reportSize();
		if (this.instances.isEmpty()) {
			scaleTo(this.random.nextInt(1, MAX_INSTANCES + 1));
		}
		await("all instances are available").failFast(this.load::assertNoFailures).until(() -> {
			for (Instance instance : this.instances) {
				if (!instance.process().isAlive()) {
					assertThat(startupMayFail && this.launched.remove(instance)).as("%s may exit", instance).isTrue();
					log("Restarting %s, which has failed to start".formatted(instance));
					instance.restart();
				}
			}
			return this.instances.stream().filter((instance) -> !instance.isAvailable()).toList();
		}, List::isEmpty);
		this.launched.clear();
		this.load.awaitService(this.instances);
		log("The servers are " + this.deployment.awaitServers(Math.min(this.instances.size(), MAX_SERVERS)));
		this.load.keepOneLockFor(this.instances);
	}

	private Instance start() throws IOException {
		Instance instance = this.deployment.start(this.database.applicationUrl(),
				List.of("job=true", "submarine.cluster.database.lease=" + LEASE));
		log("Starting " + instance);
		this.instances.add(instance);
		this.launched.add(instance);
		this.load.add(instance);
		reportSize();
		return instance;
	}

	private void stop(Instance instance) {
		log("Stopping " + instance);
		this.instances.remove(instance);
		this.stopping.add(instance);
		reportSize();
		instance.process().signalIfAlive("TERM");
	}

	/** A crashed instance still counts, because the platform is going to restart it. */
	private void reportSize() {
		this.coverage.sizeChanged(this.instances.size() == 2 && this.stopping.isEmpty());
	}

	private Instance oneInstance() {
		Instance chosen = shuffled(this.instances).get(0);
		log("The fault affects " + chosen);
		return chosen;
	}

	/** Chooses between one and all instances, including those that are shutting down. */
	private List<Instance> someInstances() {
		List<Instance> all = shuffled(Stream.concat(this.instances.stream(), this.stopping.stream()).toList());
		List<Instance> chosen = all.subList(0, 1 + this.random.nextInt(all.size()));
		log("The fault affects " + chosen);
		return chosen;
	}

	private <T> List<T> shuffled(List<T> list) {
		List<T> copy = new ArrayList<>(list);
		Collections.shuffle(copy, this.random);
		return copy;
	}

	private interface Repair {

		void run() throws IOException, SQLException;

		default Repair andThen(Repair next) {
			return () -> {
				run();
				next.run();
			};
		}

	}

}
