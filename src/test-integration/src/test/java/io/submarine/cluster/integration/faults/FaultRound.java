package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.Fault.Trait;

/**
 * One fault or two overlapping faults, after which the cluster has to recover.
 *
 * @param steps the faults in the order of their injection
 * @param seed the seed for the choices within the round, such as the affected instances
 */
record FaultRound(List<Step> steps, long seed) {

	/** This is long enough for leases to expire. */
	private static final Duration ESSENTIAL_OUTAGE = FaultInjector.LEASE.plusSeconds(1);

	/**
	 * Returns an endless sequence that starts with the essential faults. In half of the
	 * later rounds, two faults overlap.
	 */
	static Stream<FaultRound> sequence(List<Fault> faults, Random random) {
		List<FaultRound> essential = faults.stream()
			.filter((fault) -> fault.has(Trait.ESSENTIAL))
			.map((fault) -> new Step(fault, fault.has(Trait.LASTS) ? ESSENTIAL_OUTAGE : Duration.ZERO))
			.map((step) -> new FaultRound(List.of(step), random.nextLong()))
			.toList();
		Iterator<Fault> deck = shuffled(faults.stream(), random);
		return Stream.concat(essential.stream(),
				Stream.generate(() -> of(deck.next(), random.nextBoolean() ? faults : List.of(), random)));
	}

	/**
	 * Returns all faults in random order, again and again. Independent draws could omit a
	 * fault for a long time.
	 */
	static <F> Iterator<F> shuffled(Stream<F> faults, Random random) {
		List<F> deck = new ArrayList<>(faults.toList());
		return Stream.generate(() -> {
			Collections.shuffle(deck, random);
			return List.copyOf(deck);
		}).flatMap(List::stream).iterator();
	}

	/** Creates a round in which one of the candidates, if any, overlaps the fault. */
	private static FaultRound of(Fault first, List<Fault> candidates, Random random) {
		List<Step> steps = new ArrayList<>(List.of(Step.of(first, random)));
		List<Fault> others = candidates.stream().filter((fault) -> fault.canOverlap(first)).toList();
		if (!others.isEmpty()) {
			steps.add(Step.of(others.get(random.nextInt(others.size())), random));
		}
		return new FaultRound(steps, random.nextLong());
	}

	boolean has(Trait trait) {
		return this.steps.stream().anyMatch((step) -> step.fault().has(trait));
	}

	@Override
	public String toString() {
		return this.steps.toString();
	}

	/**
	 * A fault, and the time until the next fault is injected or all faults are repaired.
	 */
	record Step(Fault fault, Duration duration) {

		/** Two thirds of the outages are longer than a lease. */
		static Step of(Fault fault, Random random) {
			long limit = fault.has(Trait.LASTS) ? FaultInjector.LEASE.toMillis() * 3 : 4_000;
			return new Step(fault, Duration.ofMillis(random.nextLong(limit)));
		}

		@Override
		public String toString() {
			return "%s for %s ms".formatted(this.fault, this.duration.toMillis());
		}

	}

}
