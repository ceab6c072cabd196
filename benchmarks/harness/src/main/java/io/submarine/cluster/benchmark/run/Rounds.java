package io.submarine.cluster.benchmark.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Decides in which order the compared systems take their turns. */
final class Rounds {

	private Rounds() {
	}

	/**
	 * Returns the order for a round, counted from zero. Every second round reverses the
	 * previous one, so that a steady drift favors no system, and no system always follows
	 * the same other system. Each such pair of rounds starts with the next system.
	 */
	static <T> List<T> order(List<T> systems, int round) {
		List<T> order = new ArrayList<>(systems);
		Collections.rotate(order, -(round / 2));
		return (round % 2 == 0) ? order : order.reversed();
	}

}
