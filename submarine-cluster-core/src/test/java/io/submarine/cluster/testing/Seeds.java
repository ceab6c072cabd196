package io.submarine.cluster.testing;

import java.util.function.LongConsumer;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;

/**
 * Selects the seeds of the simulations from three system properties.
 * <ul>
 * <li>{@code simulation.first} is the first seed. The default is 1, so that the builds
 * for a change are repeatable. The nightly build derives it from the current time.</li>
 * <li>{@code simulation.seeds} is the number of seeds. Each simulation has its own
 * default, and expensive scenarios run only a fraction of the seeds.</li>
 * <li>{@code simulation.seed} replays a single seed and overrides the other two.</li>
 * </ul>
 */
public final class Seeds {

	private static final @Nullable Long REPLAYED = Long.getLong("simulation.seed");

	private Seeds() {
	}

	/**
	 * Returns the configured number of seeds.
	 * @param defaultCount the number to use if none is configured
	 * @return the number of seeds
	 */
	public static long count(long defaultCount) {
		return Long.getLong("simulation.seeds", defaultCount);
	}

	/**
	 * Returns whether a single seed is being replayed.
	 * @return {@code true} if the simulation should print its events
	 */
	public static boolean isReplay() {
		return REPLAYED != null;
	}

	/**
	 * Prints the selected seeds, and runs a simulation with each of them.
	 * @param count the number of seeds, which is raised to 1 if it is lower
	 * @param simulation runs the simulation with one seed
	 */
	public static void forEach(long count, LongConsumer simulation) {
		long first = (REPLAYED != null) ? REPLAYED : Long.getLong("simulation.first", 1);
		long seeds = (REPLAYED != null) ? 1 : Math.max(1, count);
		System.out.println("Simulating " + seeds + " seeds. The first seed is " + first + ".");
		LongStream.range(first, first + seeds).forEach(simulation);
	}

}
