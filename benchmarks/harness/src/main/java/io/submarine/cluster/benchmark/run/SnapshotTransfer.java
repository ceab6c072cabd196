package io.submarine.cluster.benchmark.run;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Input;

/**
 * Measures how long a server that has lost its disk needs to receive and load a large
 * snapshot, while one caller writes. It needs nothing but puts and the servers' files, so
 * that it also works with another checkout.
 */
final class SnapshotTransfer {

	private static final long LARGE_BYTES = 64_000_000;

	/** The words of a text that is slightly shorter than the largest allowed value. */
	private static final int LARGE_WORDS = 8_000;

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private final TestCluster cluster;

	private int trials;

	SnapshotTransfer(TestCluster cluster) {
		this.cluster = cluster;
	}

	String measure(int transfers) throws IOException {
		int leader = this.cluster.leader();
		int follower = (leader == 0) ? 1 : 0;
		fill(leader);
		prepare(1, 1);
		// The first seconds include compilation and the snapshots of the followers.
		write(5_000);
		Message usual = write(2_000);
		double[] millis = new double[transfers];
		long calls = 0;
		long longest = 0;
		for (int i = 0; i < transfers; i++) {
			this.cluster.replaceDisk(follower);
			long start = System.nanoTime();
			long applied = this.cluster.applied(leader);
			do {
				Message slice = write(25);
				calls += slice.number("count");
				longest = Math.max(longest, slice.number("longest"));
				check(System.nanoTime() - start < LIMIT.toNanos(), "The empty server has not caught up");
			}
			while (this.cluster.applied(follower) < applied);
			millis[i] = (System.nanoTime() - start) / 1e6;
			check(snapshot(follower).map(File::getName).equals(snapshot(leader).map(File::getName)),
					"The empty server has caught up without the leader's snapshot");
		}
		return String.format(Locale.ROOT,
				"an empty server catches up with a snapshot of %.0f MB in %.0f ms (median) and at most %.0f ms, "
						+ "while a caller makes %.0f instead of %.0f puts per second and waits at most %.0f ms",
				bytes(leader) / 1e6, Numbers.median(millis), Numbers.max(millis),
				1e3 * calls / DoubleStream.of(millis).sum(), 1e9 * usual.number("count") / usual.number("nanos"),
				longest / 1e6);
	}

	/**
	 * Causes two snapshots, because the leader deletes only the log entries of the
	 * previous one, and would otherwise send its log. Many small writes cause the first,
	 * and large values cause the second.
	 */
	private void fill(int leader) {
		long start = System.nanoTime();
		while (bytes(leader) < LARGE_BYTES) {
			boolean first = snapshot(leader).isEmpty();
			prepare(first ? 64 : 16, first ? 1 : LARGE_WORDS);
			write(first ? 200 : 0);
			check(System.nanoTime() - start < LIMIT.toNanos(), "The leader has written no large snapshot");
		}
	}

	/** Selects new keys for the following writes. */
	private void prepare(int callers, int words) {
		ClientProgram.checked(this.cluster.askClient(Message.of("prepare")
			.with("workload", "put")
			.with("name", "transfer" + this.trials++)
			.with("seed", 1)
			.with("input", Input.TEXT)
			.with("value-size", words)
			.with("callers", callers)));
	}

	private Message write(long millis) {
		return ClientProgram
			.checked(this.cluster.askClient(Message.of("run").with("millis", millis).with("interval", 0)));
	}

	/**
	 * Returns the directory of the latest complete snapshot, which is named by its index.
	 */
	private Optional<File> snapshot(int server) {
		Path snapshots = this.cluster.data(server).resolve("snapshot");
		return files(snapshots.toFile()).filter((file) -> file.getName().matches("snapshot_\\d+"))
			.max(Comparator.comparingLong((file) -> Long.parseLong(file.getName().replaceAll("\\D", ""))));
	}

	private long bytes(int server) {
		return snapshot(server).stream().flatMap(SnapshotTransfer::files).mapToLong(File::length).sum();
	}

	private static Stream<File> files(File directory) {
		return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of);
	}

	private void check(boolean condition, String problem) {
		if (!condition) {
			throw new IllegalStateException("%s; see %s".formatted(problem, this.cluster.folder()));
		}
	}

}
