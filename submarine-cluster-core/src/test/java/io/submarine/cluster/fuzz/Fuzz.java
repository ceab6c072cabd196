package io.submarine.cluster.fuzz;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

import com.sun.management.ThreadMXBean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Feeds corrupt samples to a decoder for a short time. No input may cause the decoder to
 * hang, allocate excessive memory, or fail in a way that the test does not allow.
 * <p>
 * A failure reports the seed of its input. You can start from that seed with {@code
 * -Dfuzz.seed=...}, and run for longer with {@code -Dfuzz.millis=...}.
 */
public final class Fuzz {

	private static final Duration TIME = Duration.ofMillis(Long.getLong("fuzz.millis", 300));

	/**
	 * The maximum time for one input. It is measured as CPU time, so that a busy machine
	 * does not fail the test.
	 */
	private static final Duration LONGEST = Duration.ofSeconds(2);

	/**
	 * The maximum number of bytes allocated for one input, which is itself at most about
	 * 100 kB.
	 */
	private static final long MOST_ALLOCATED = 64 << 20;

	private static final int SHOWN = 2_000;

	private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

	private Fuzz() {
	}

	/** The code under test, which decodes an input and checks the result. */
	public interface Decoder {

		/**
		 * Decodes.
		 * @param input of any content; the decoder's own
		 * @throws Exception if the input was not dealt with as it should be
		 */
		void decode(byte[] input) throws Exception;

	}

	/**
	 * Tries as much as there is time for.
	 * @param samples valid input, from which hostile one is made
	 * @param decoder what is tried
	 */
	public static void run(List<byte[]> samples, Decoder decoder) {
		long first = Long.getLong("fuzz.seed", ThreadLocalRandom.current().nextLong(1_000_000_000_000L));
		long end = System.nanoTime() + TIME.toNanos();
		long seed = first;
		do {
			byte[] input = new Mutator(new Random(seed), samples).next();
			run(seed, input, decoder);
			seed++;
		}
		while (System.nanoTime() < end);
		System.out.printf("%s hostile inputs from seed %s%n", seed - first, first);
	}

	private static void run(long seed, byte[] input, Decoder decoder) {
		long thread = Thread.currentThread().threadId();
		long allocated = THREADS.getThreadAllocatedBytes(thread);
		long time = THREADS.getCurrentThreadCpuTime();
		try {
			decoder.decode(input.clone());
		}
		catch (Exception | AssertionError | StackOverflowError | OutOfMemoryError ex) {
			throw new AssertionError("-Dfuzz.seed=%s: %s bytes, %s: %s".formatted(seed, input.length,
					HexFormat.of().formatHex(input, 0, Math.min(input.length, SHOWN)), ex), ex);
		}
		assertThat(THREADS.getCurrentThreadCpuTime() - time).as("time, -Dfuzz.seed=%s", seed)
			.isLessThan(LONGEST.toNanos());
		assertThat(THREADS.getThreadAllocatedBytes(thread) - allocated).as("bytes, -Dfuzz.seed=%s", seed)
			.isLessThan(MOST_ALLOCATED);
	}

}
