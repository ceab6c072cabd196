package io.submarine.cluster.benchmark.product;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchOptions;

/** The loads that the benchmark of database mode puts on the instances of one process. */
final class DatabaseLoads {

	private static final int WRITES_PER_SECOND = 100;

	private static final int CHANGES_PER_SECOND = 40;

	private static final int CALLERS_PER_INSTANCE = 8;

	private static final byte[] VALUE = new byte[128];

	private DatabaseLoads() {
	}

	/**
	 * Measures puts and plain updates in alternating rounds, so that a change in the
	 * machine's speed affects both alike. Each instance updates a separate row.
	 */
	static Message compareWrites(List<Cluster> clusters, List<DataSource> sources, Duration duration)
			throws SQLException, InterruptedException, ExecutionException {
		try (Connection connection = sources.get(0).getConnection();
				Statement statement = connection.createStatement()) {
			statement.execute("CREATE TABLE IF NOT EXISTS plain (id INT PRIMARY KEY, content BYTEA)");
			statement.execute(
					"INSERT INTO plain SELECT generate_series(0, %s) ON CONFLICT DO NOTHING".formatted(sources.size()));
		}
		LatencyHistogram puts = new LatencyHistogram();
		LatencyHistogram updates = new LatencyHistogram();
		double rate = (double) WRITES_PER_SECOND / clusters.size();
		int rounds = 3;
		Duration turn = duration.dividedBy(2L * rounds);
		for (int round = 0; round < rounds; round++) {
			inParallel(clusters.size(),
					(i) -> paced(rate, turn, puts, () -> clusters.get(i).metadata().put("plain/" + i, VALUE)));
			inParallel(sources.size(), (i) -> paced(rate, turn, updates, () -> update(sources.get(i), i)));
		}
		return Message.of("done")
			.with("cluster", puts.percentile(0.5) / 1e6)
			.with("plain", updates.percentile(0.5) / 1e6);
	}

	private static int update(DataSource source, int id) throws SQLException {
		try (Connection connection = source.getConnection();
				PreparedStatement statement = connection
					.prepareStatement("UPDATE plain SET content = ? WHERE id = ?")) {
			statement.setBytes(1, VALUE);
			statement.setInt(2, id);
			return statement.executeUpdate();
		}
	}

	/** Lets every instance hold a lock while its callers write without a pause. */
	static Message saturate(List<Cluster> clusters, Duration duration) throws InterruptedException, ExecutionException {
		List<ClusterLock> locks = new ArrayList<>();
		AtomicInteger lapses = new AtomicInteger();
		for (Cluster cluster : clusters) {
			ClusterLock lock = cluster.locks().acquire("lock-" + locks.size());
			// With a callback, even a lapse that a later renewal would repair is a loss.
			lock.onLost(lapses::incrementAndGet);
			locks.add(lock);
		}
		LongAdder writes = new LongAdder();
		LongAdder failures = new LongAdder();
		long begin = System.nanoTime();
		inParallel(clusters.size() * CALLERS_PER_INSTANCE, (caller) -> {
			while (System.nanoTime() - begin < duration.toNanos()) {
				try {
					clusters.get(caller % clusters.size()).metadata().put("saturated/" + caller, VALUE);
					writes.increment();
				}
				catch (ClusterException ex) {
					failures.increment();
				}
			}
		});
		return Message.of("done")
			.with("lost", Math.max(lapses.get(), locks.stream().filter((lock) -> !lock.isHeld()).count()))
			.with("rate", writes.sum() * 1e9 / (System.nanoTime() - begin))
			.with("failures", failures.sum());
	}

	/** Measures the time from a call of put until another instance's listener runs. */
	static Message watch(List<Cluster> clusters, Duration duration) throws Exception {
		LatencyHistogram puts = new LatencyHistogram();
		LatencyHistogram latencies = new LatencyHistogram();
		Semaphore received = new Semaphore(0);
		long revision = clusters.get(0).metadata().put("watched", 0L).modRevision();
		Watch watch = clusters.get(1).metadata().watchKey("watched", Long.class, (change) -> {
			latencies.record(System.nanoTime() - change.value().orElseThrow());
			received.release();
		}, WatchOptions.after(revision));
		try (watch) {
			paced(CHANGES_PER_SECOND, duration, puts,
					() -> clusters.get(0).metadata().put("watched", System.nanoTime()));
			if (!received.tryAcquire((int) puts.count(), 10, TimeUnit.SECONDS)) {
				throw new IllegalStateException(
						"The watch has received only %s of %s changes".formatted(latencies.count(), puts.count()));
			}
		}
		return Message.of("done")
			.with("median", latencies.percentile(0.5) / 1e6)
			.with("tail", latencies.percentile(0.99) / 1e6)
			.with("count", latencies.count());
	}

	/**
	 * Calls an operation at random times. With fixed intervals, the calls could stay in
	 * step with each other or with the polls.
	 */
	private static void paced(double perSecond, Duration duration, LatencyHistogram latencies, Callable<?> operation)
			throws Exception {
		long begin = System.nanoTime();
		for (long due = gap(perSecond); due < duration.toNanos(); due += gap(perSecond)) {
			while (System.nanoTime() - begin < due) {
				LockSupport.parkNanos(begin + due - System.nanoTime());
			}
			long called = System.nanoTime();
			operation.call();
			latencies.record(System.nanoTime() - called);
		}
	}

	private static long gap(double perSecond) {
		return (long) (ThreadLocalRandom.current().nextExponential() * 1e9 / perSecond);
	}

	private static void inParallel(int callers, Caller caller) throws InterruptedException, ExecutionException {
		ExecutorService threads = Executors.newCachedThreadPool();
		try {
			List<Future<?>> results = new ArrayList<>();
			for (int i = 0; i < callers; i++) {
				int number = i;
				results.add(threads.submit(() -> {
					caller.run(number);
					return number;
				}));
			}
			for (Future<?> result : results) {
				result.get();
			}
		}
		finally {
			threads.shutdownNow();
		}
	}

	@FunctionalInterface
	private interface Caller {

		void run(int number) throws Exception;

	}

}
