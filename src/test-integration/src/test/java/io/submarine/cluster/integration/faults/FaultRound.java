package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.Fault.Trait;

/**
 * One fault or two overlapping faults, after which the cluster has to recover.
 *
 * @param steps the faults in the order of their injection
 * @param instances the number of instances with which the round starts
 * @param seed the seed for the choices within the round, such as the affected instances
 */
record FaultRound(List<Step> steps, int instances, long seed) {

	/** Scaling takes time, so several consecutive rounds use the same size. */
	private static final int ROUNDS_WITH_TWO_SERVERS = 5;

	private static final int OTHER_ROUNDS = 3;

	private static final List<Integer> SIZES_OF_OTHER_ROUNDS = List.of(1, 2, 3, 3, 3, 4, 5);

	/**
	 * Returns an endless sequence that starts with the essential faults. It then
	 * alternates between the faults for two servers and the other faults.
	 */
	static Stream<FaultRound> sequence(List<Fault> faults, Random random) {
		List<FaultRound> essential = faults.stream()
			.filter((fault) -> fault.has(Trait.ESSENTIAL))
			.map((fault) -> of(fault, List.of(), 2, random))
			.sorted(Comparator.comparingInt(FaultRound::instances))
			.toList();
		Iterator<Fault> forTwo = shuffled(faults.stream().filter((fault) -> fault.has(Trait.TWO_SERVERS)), random);
		Iterator<Fault> others = shuffled(faults.stream().filter((fault) -> !fault.has(Trait.TWO_SERVERS)), random);
		return Stream.concat(essential.stream(), Stream.generate(() -> {
			List<FaultRound> rounds = new ArrayList<>();
			for (int i = 0; i < ROUNDS_WITH_TWO_SERVERS; i++) {
				rounds.add(of(forTwo.next(), (random.nextInt(3) == 0) ? faults : List.of(), 2, random));
			}
			int size = SIZES_OF_OTHER_ROUNDS.get(random.nextInt(SIZES_OF_OTHER_ROUNDS.size()));
			for (int i = 0; i < OTHER_ROUNDS; i++) {
				rounds.add(of(others.next(), random.nextBoolean() ? faults : List.of(), size, random));
			}
			return rounds;
		}).flatMap(List::stream));
	}

	/**
	 * Returns all faults in random order, again and again. Independent draws could omit a
	 * fault for a long time.
	 */
	private static Iterator<Fault> shuffled(Stream<Fault> faults, Random random) {
		List<Fault> deck = new ArrayList<>(faults.toList());
		return Stream.generate(() -> {
			Collections.shuffle(deck, random);
			return List.copyOf(deck);
		}).flatMap(List::stream).iterator();
	}

	/** Creates a round in which one of the candidates, if any, overlaps the fault. */
	static FaultRound of(Fault first, List<Fault> candidates, int instances, Random random) {
		List<Step> steps = new ArrayList<>(List.of(Step.of(first, random)));
		List<Fault> others = candidates.stream().filter((fault) -> fault.canOverlap(first)).toList();
		if (!others.isEmpty()) {
			steps.add(Step.of(others.get(random.nextInt(others.size())), random));
		}
		return new FaultRound(steps, (first == Fault.ZONE_FAILOVER) ? Math.max(instances, 3) : instances,
				random.nextLong());
	}

	Fault first() {
		return this.steps.get(0).fault();
	}

	boolean has(Trait trait) {
		return this.steps.stream().anyMatch((step) -> step.fault().has(trait));
	}

	boolean keepsEntries() {
		return this.steps.size() == 1 && (has(Trait.KEEPS_ENTRIES) || has(Trait.TWO_SERVERS));
	}

	/** Returns whether at most the survivor of two servers may take over. */
	boolean keepsRevisions() {
		return this.steps.size() == 1 && has(Trait.TWO_SERVERS);
	}

	@Override
	public String toString() {
		return "%s with %s instances".formatted(this.steps, this.instances);
	}

	/**
	 * A fault, and the time until the next fault is injected or all faults are repaired.
	 */
	record Step(Fault fault, Duration duration) {

		/**
		 * More than half of the outages are longer than the lease, and are repaired
		 * before, during or after the takeover. The survivor of two servers does not wait
		 * for the lease, so half of the faults for two servers end after 1.5 to 4
		 * seconds, at about the time of that takeover.
		 */
		static Step of(Fault fault, Random random) {
			if (fault.has(Trait.TWO_SERVERS) && fault.has(Trait.LASTS)) {
				return new Step(fault, Duration.ofMillis(random.nextBoolean() ? random.nextLong(1_500, 4_000)
						: random.nextLong(4_000, FaultInjector.LEASE.toMillis() * 4 / 3)));
			}
			long limit = fault.has(Trait.LASTS) ? FaultInjector.LEASE.toMillis() * 7 / 3 : 4_000;
			return new Step(fault, Duration.ofMillis(random.nextLong(limit)));
		}

		@Override
		public String toString() {
			return "%s for %s ms".formatted(this.fault, this.duration.toMillis());
		}

	}

}
