package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Injects random faults into a {@link DatabaseSimulation}.
 *
 * @param prefersTwoVoters whether faults are short, and rare until two voters are serving
 */
record DatabaseFaults(DatabaseSimulation simulation, int replicas, boolean prefersTwoVoters) {

	/** Injects faults for five minutes, and then requires that the service resumes. */
	static void run(DatabaseSimulation simulation) {
		new DatabaseFaults(simulation, 1 + simulation.random.nextInt(4), false).injectAndSettle();
	}

	/**
	 * Like {@link #run(DatabaseSimulation)}, but the cluster usually has two voters. In
	 * some runs it has a standby, or a third voter that comes and goes.
	 */
	static void runWithTwoVoters(DatabaseSimulation simulation) {
		simulation.voters = (simulation.random.nextInt(3) == 0) ? 2 : 3;
		simulation.copyTime = Duration.ofSeconds(simulation.random.nextInt(3));
		new DatabaseFaults(simulation, (simulation.random.nextInt(6) == 0) ? 3 : 2, true).injectAndSettle();
	}

	private void injectAndSettle() {
		this.simulation.closesPorts = this.simulation.random.nextBoolean();
		this.simulation.usesLocks = random(4) > 0;
		this.simulation.hasWrongClocks = random(3) == 0;
		this.simulation.lockTtl = Duration.ofSeconds(this.simulation.random.nextBoolean() ? 9 : 60);
		this.simulation.setUnreliable(true);
		this.simulation.faults = this::inject;
		this.simulation.runSeconds(300);
		this.simulation.setUnreliable(false);
		this.simulation.faults = this::replace;
		this.simulation.runSeconds(90);
		this.simulation.settle();
	}

	private int random(int bound) {
		return this.simulation.random.nextInt(bound);
	}

	private void replace() {
		if (this.simulation.processes.size() < this.replicas && random(12) == 0) {
			configure(this.simulation.add());
		}
	}

	private void configure(DatabaseProcess process) {
		process.lease = Duration.ofSeconds(List.of(10, 10, 30, 60).get(random(4)));
		process.lockTime = Duration.ofSeconds(List.of(3, 6, 20).get(random(3)));
		process.clockError = Duration.ofMinutes((random(3) - 1L) * (this.simulation.hasWrongClocks ? 60 : 2));
	}

	private void inject() {
		replace();
		List<DatabaseProcess> all = List.copyOf(this.simulation.processes);
		if (all.isEmpty() || random(roundsBetweenFaults()) > 0) {
			return;
		}
		DatabaseProcess one = all.get(random(all.size()));
		List<DatabaseProcess> some = all.stream().filter((process) -> process == one || random(3) == 0).toList();
		Duration duration = Duration.ofSeconds(1L + random((random(this.prefersTwoVoters ? 8 : 2) > 0) ? 12 : 80));
		switch (random(15)) {
			case 0 -> some.forEach(DatabaseProcess::crash);
			case 1 -> some.forEach((process) -> {
				process.crash();
				this.simulation.after(duration, () -> configure(this.simulation.add(process.disk)));
			});
			case 2 -> all.forEach(DatabaseProcess::stop);
			case 3 -> {
				configure(this.simulation.add());
				this.simulation.after(duration, one::stop);
			}
			case 4 -> some.forEach((process) -> process.freeze(duration, random(2) == 0));
			case 5 -> partition(some, duration);
			case 6 -> disconnect(some, duration);
			case 7 -> {
				partition(some, duration);
				disconnect(some, duration);
			}
			case 8 -> during(duration, "the database is down", (on) -> this.simulation.databaseIsDown = on);
			case 9 -> {
				partition(some, duration);
				this.simulation.failOver(some, duration);
			}
			case 10 -> {
				one.freeze(duration, false);
				partition(List.of(all.get(random(all.size()))), duration);
			}
			case 11 -> some.forEach(DatabaseProcess::failServer);
			case 12 -> {
				this.simulation.note(some + " have a lossy link for " + duration);
				this.simulation.disrupt(some, Duration.ofMillis(500L + random(4_000)),
						Duration.ofMillis(500L + random(8_000)), duration);
			}
			case 13 -> {
				Duration delay = Duration.ofMillis(400L + random(2_000));
				during(duration, "responses take " + delay,
						(on) -> this.simulation.responseDelay = on ? delay : Duration.ZERO);
			}
			default -> during(duration, some + " read stale rows",
					(on) -> some.forEach((process) -> process.readsFromReplica = on));
		}
	}

	private int roundsBetweenFaults() {
		boolean recovers = this.prefersTwoVoters && this.simulation.processes.stream()
			.noneMatch((process) -> process.serves() && process.disk.voters().all().size() > 1);
		return recovers ? 200 : 50;
	}

	private void partition(List<DatabaseProcess> some, Duration duration) {
		during(duration, some + " are partitioned", (on) -> this.simulation
			.cutOff(on ? some.stream().map((process) -> process.address).toList() : List.of()));
	}

	private void disconnect(List<DatabaseProcess> some, Duration duration) {
		during(duration, some + " lose the database", (on) -> some.forEach((process) -> process.reachesDatabase = !on));
	}

	private void during(Duration duration, String event, Consumer<Boolean> fault) {
		this.simulation.note(event + " for " + duration);
		fault.accept(true);
		this.simulation.after(duration, () -> fault.accept(false));
	}

}
