package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

import io.submarine.cluster.integration.faults.Fault.Trait;

/**
 * One fault or two overlapping faults, after which the cluster has to recover.
 *
 * @param steps the faults in the order of their injection
 * @param seed the seed for the choices within the round, such as the affected instances
 */
record FaultRound(List<Step> steps, long seed) {

	/**
	 * Returns one round for each fault, in random order but with the essential faults
	 * first. Independent draws could omit a fault for a long time.
	 */
	static List<FaultRound> shuffle(List<Fault> faults, Random random) {
		List<Fault> deck = new ArrayList<>(faults);
		Collections.shuffle(deck, random);
		deck.sort(Comparator.comparing((fault) -> !fault.has(Trait.ESSENTIAL)));
		List<FaultRound> rounds = new ArrayList<>();
		for (Fault first : deck) {
			List<Step> steps = new ArrayList<>(List.of(Step.of(first, random)));
			if (random.nextBoolean()) {
				List<Fault> others = faults.stream().filter((fault) -> fault.canOverlap(first)).toList();
				steps.add(Step.of(others.get(random.nextInt(others.size())), random));
			}
			rounds.add(new FaultRound(steps, random.nextLong()));
		}
		return rounds;
	}

	boolean has(Trait trait) {
		return this.steps.stream().anyMatch((step) -> step.fault().has(trait));
	}

	boolean keepsEntries() {
		return this.steps.size() == 1 && has(Trait.KEEPS_ENTRIES);
	}

	@Override
	public String toString() {
		return this.steps.toString();
	}

	/**
	 * A fault, and the time until the next fault is injected or all faults are repaired.
	 */
	record Step(Fault fault, Duration duration) {

		/**
		 * More than half of the outages are longer than the lease, and are repaired
		 * before, during or after the takeover.
		 */
		static Step of(Fault fault, Random random) {
			long limit = fault.has(Trait.LASTS) ? FaultInjector.LEASE.toMillis() * 7 / 3 : 4_000;
			return new Step(fault, Duration.ofMillis(random.nextLong(limit)));
		}

		@Override
		public String toString() {
			return "%s for %s ms".formatted(this.fault, this.duration.toMillis());
		}

	}

}
