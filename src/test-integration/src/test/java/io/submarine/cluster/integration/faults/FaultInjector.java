package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.Fault.Trait;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.testing.DatabaseServer;
import io.submarine.cluster.testing.TcpProxy;
import io.submarine.cluster.testing.TcpProxy.Latency;
import io.submarine.cluster.testing.TcpProxy.State;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Acts as the platform of a deployment in database mode. It starts and stops the
 * instances, injects each {@link Fault}, and repairs the fault again.
 */
final class FaultInjector {

	/** The heartbeat timeout, which is short so that many faults outlast it. */
	static final Duration LEASE = Duration.ofSeconds(5);

	/** The latency between each instance and the database while there is no fault. */
	private static final Latency DISTANCE = Latency.perRoundTrip(Duration.ofMillis(3));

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

	private final int replicas;

	FaultInjector(DatabaseDeployment deployment, FaultyDatabase database, InstanceWorkload load, int replicas) {
		this.replicas = replicas;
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
		scaleTo(this.replicas);
		awaitRecovery(false);
	}

	/**
	 * Injects and repairs the faults of a round, and waits until the cluster has
	 * recovered.
	 */
	void run(FaultRound round) throws Exception {
		this.random.setSeed(round.seed());
		this.load.setReading(!round.has(Trait.TWO_PRIMARIES));
		List<Repair> repairs = new ArrayList<>();
		for (FaultRound.Step step : round.steps()) {
			log("Injecting " + step);
			repairs.add(inject(step.fault()));
			observe(step.duration());
		}
		log("Repairing the faults");
		for (Repair repair : shuffled(repairs)) {
			repair.run();
		}
		awaitRecovery(round.has(Trait.DATABASE));
		this.load.setReading(true);
	}

	/** Leaves the faults in effect, but fails as soon as the load detects a violation. */
	private void observe(Duration duration) {
		long begun = System.nanoTime();
		await("the end of the fault").failFast(this.load::assertNoFailures)
			.until(() -> System.nanoTime() - begun >= duration.toNanos());
	}

	private Repair inject(Fault fault) throws Exception {
		return switch (fault) {
			case CRASH -> crash(someInstances());
			case PAUSE -> pause(someInstances());
			case FREEZE_BETWEEN_MESSAGES -> freezeBetweenMessages();
			case ALL_MACHINES_LOST -> loseAllMachines();
			case ROLLING_UPDATE -> rollOut(true);
			case ROLLOUT_WITHOUT_PROBES -> rollOut(false);
			case SCALING_TO_ZERO -> scaleTo(0);
			case DATABASE_RESTART -> crashDatabase();
			case DATABASE_PAUSE -> pauseDatabase(this.database.primary());
			case DATABASE_STANDBY_PAUSE -> pauseDatabase(postgres().standby());
			case DATABASE_PARTITION -> partitionDatabase();
			case REVOKED_PRIVILEGES -> revokePrivileges();
			case FAILOVER -> {
				this.database.primary().crash();
				yield failOver(List.of());
			}
			case PARTIAL_FAILOVER -> failOver(someInstances());
			case SLOW_LINK -> slowDownLinks();
		};
	}

	private Repair crash(List<Instance> victims) {
		victims.forEach((victim) -> victim.process().kill());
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

	private Repair slowDownLinks() {
		List<TcpProxy> ports = someInstances().stream().map(Instance::database).toList();
		ports.forEach((port) -> port.set(Latency.SLOW_LINK));
		return () -> ports.forEach((port) -> port.set(DISTANCE));
	}

	/**
	 * Half of the freezes withhold PostgreSQL's Sync, because an append holds the turn of
	 * all instances until that message arrives.
	 */
	private Repair freezeBetweenMessages() {
		List<TcpProxy> ports = someInstances().stream().map(Instance::database).toList();
		for (TcpProxy port : ports) {
			boolean onlySync = this.random.nextBoolean() && this.database instanceof FaultyDatabase.Postgres;
			AtomicInteger passing = new AtomicInteger(this.random.nextInt(20));
			var _ = port.freezeBefore((type) -> (!onlySync || type == 'S') && passing.getAndDecrement() == 0)
				.thenAccept((type) -> log("An instance is frozen before a message of type " + type));
		}
		return () -> ports.forEach((port) -> port.set(State.OPEN));
	}

	private static Repair pause(List<Instance> instances) {
		List<OwnedProcess> victims = instances.stream().map(Instance::process).toList();
		victims.forEach((victim) -> victim.signalIfAlive("STOP"));
		return () -> victims.forEach((victim) -> victim.signalIfAlive("CONT"));
	}

	private Repair loseAllMachines() throws IOException {
		for (Instance instance : this.instances) {
			instance.remove();
		}
		this.instances.clear();
		return scaleTo(this.replicas);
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
		start();
		stop(this.instances.get(0));
		return this.database::grantAll;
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
		scaleTo(this.replicas);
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
		this.load.keepOneLockFor(this.instances);
	}

	private Instance start() throws IOException {
		long extraMillis = 4 * this.load.extraPause().toMillis();
		Instance instance = this.deployment.start(this.database.applicationUrl(),
				List.of("job=true", "fenced-tasks=true", "extra-millis=" + extraMillis, "purchases=true",
						"submarine.cluster.heartbeat-timeout=" + LEASE));
		instance.database().set(DISTANCE);
		log("Starting " + instance);
		this.instances.add(instance);
		this.launched.add(instance);
		this.load.add(instance);
		return instance;
	}

	private void stop(Instance instance) {
		log("Stopping " + instance);
		this.instances.remove(instance);
		this.stopping.add(instance);
		instance.process().signalIfAlive("TERM");
	}

	/** Chooses between one and all instances, including those that are shutting down. */
	private List<Instance> someInstances() {
		List<Instance> all = shuffled(Stream.concat(this.instances.stream(), this.stopping.stream()).toList());
		List<Instance> chosen = all.isEmpty() ? all : all.subList(0, 1 + this.random.nextInt(all.size()));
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

	}

}
