package io.submarine.cluster.internal.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.submarine.cluster.internal.support.concurrent.BoundedPool;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.databind.json.JsonMapper;

/**
 * Samples the resource usage of this process and reports it as JSON with each heartbeat.
 * The report contains averages over a sliding window, and the most recent sample in a
 * nested object named {@code last}. For example:
 * <pre>{"CPU_USED": 0.7, ..., "last": {"CPU_USED": 1.3, ...}}</pre> {@code CPU_CAPACITY}
 * and {@code CPU_USED} are measured in cores, and {@code MEMORY_CAPACITY} and
 * {@code MEMORY_USED} in bytes. For the other gauges, the name indicates the unit.
 * <p>
 * This class is thread-safe. Because a disk can be unresponsive for minutes, samples are
 * taken on dedicated threads that are allowed to block, and a source is not read again
 * until its previous read has returned.
 */
public final class UsageSampler implements Supplier<byte[]>, AutoCloseable {

	/**
	 * The period over which an instance averages the resource usage that it reports.
	 */
	public static final Duration WINDOW = Duration.ofMinutes(5);

	private static final Logger logger = Loggers.get(UsageSampler.class);

	/** A runtime that is built with jlink may lack the module {@code jdk.management}. */
	private static final boolean EXTENDED_BEAN_PRESENT = isPresent("com.sun.management.OperatingSystemMXBean");

	private static final int MAX_SAMPLES = 10_000;

	/**
	 * The maximum interval between two samples, unless heartbeats are even less frequent.
	 * The Raft leader publishes the usage at this interval, so readers would not see more
	 * frequent samples. Each CPU sample covers the whole time since the previous sample.
	 */
	private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

	private static final int MAX_HEARTBEATS_PER_SAMPLE = 3;

	private static final Duration IDLE = SAMPLE_INTERVAL.multipliedBy(2);

	private final List<Source> sources;

	private final ThreadPoolExecutor executor;

	private final long heartbeatsPerSample;

	/**
	 * The number of heartbeats until the next sample. The first sample covers almost no
	 * time, so the second sample is taken early.
	 */
	@GuardedBy("this")
	private long heartbeatsLeft;

	/**
	 * The JSON for the current samples, or {@code null} if it must be built again.
	 */
	@GuardedBy("this")
	private byte @Nullable [] json;

	/**
	 * Creates a sampler and immediately starts taking the first sample.
	 * @param interval the time between two heartbeats
	 * @param window the period over which averages are computed
	 * @param directory a directory on the disk to measure, or {@code null} to omit disk
	 * usage
	 */
	public UsageSampler(Duration interval, Duration window, @Nullable Path directory) {
		this(interval, window, (directory != null) ? List.of(UsageSampler::process, new Disk(directory))
				: List.of(UsageSampler::process));
	}

	UsageSampler(Duration interval, Duration window, List<Supplier<Map<String, Double>>> gauges) {
		this.heartbeatsPerSample = Math.max(1,
				Math.min(MAX_HEARTBEATS_PER_SAMPLE, SAMPLE_INTERVAL.dividedBy(interval)));
		this.heartbeatsLeft = Math.min(2, this.heartbeatsPerSample);
		// The average covers another period if the heartbeat interval is extreme.
		long samples = Math.max(1,
				Math.min(MAX_SAMPLES, window.toNanos() / interval.toNanos() / this.heartbeatsPerSample));
		this.sources = gauges.stream().map((source) -> new Source(source, (int) samples)).toList();
		// Each source can block one thread. The additional thread detects blocked
		// sources and reads the remaining ones.
		this.executor = BoundedPool.withoutQueue("cluster-usage", gauges.size() + 1, IDLE);
		sample();
	}

	/**
	 * Returns the samples collected so far as JSON, and starts taking the next sample in
	 * the background if one is due. Must be called once per heartbeat.
	 */
	@Override
	public synchronized byte[] get() {
		byte[] current = (this.json != null) ? this.json : toJson();
		this.json = current;
		if (--this.heartbeatsLeft == 0) {
			this.heartbeatsLeft = this.heartbeatsPerSample;
			sample();
		}
		return current.clone();
	}

	private byte[] toJson() {
		Map<String, Object> usage = new TreeMap<>();
		Map<String, Double> last = new TreeMap<>();
		this.sources.forEach((source) -> source.report(usage, last));
		usage.put("last", last);
		return JsonMapper.shared().writeValueAsBytes(usage);
	}

	/**
	 * Reads all sources in order on a background thread. If a source blocks, the next
	 * sample skips that source and continues with the remaining sources.
	 */
	private void sample() {
		this.executor.execute(() -> this.sources.forEach(this::read));
	}

	private void read(Source source) {
		source.read();
		synchronized (this) {
			this.json = null;
		}
	}

	/**
	 * Stops sampling. A thread that is blocked in a source is interrupted, but this
	 * method does not wait for the thread to exit.
	 */
	@Override
	public void close() {
		this.executor.shutdownNow();
	}

	/**
	 * Measures the resource usage of this process and its machine. In a container, the
	 * CPU and memory values refer to the container. Values that the operating system does
	 * not provide are omitted.
	 */
	private static Map<String, Double> process() {
		Map<String, Double> gauges = new HashMap<>();
		double cores = Runtime.getRuntime().availableProcessors();
		gauges.put("CPU_CAPACITY", cores);
		if (EXTENDED_BEAN_PRESENT
				&& ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
			gauges.put("CPU_USED", system.getCpuLoad() * cores);
			gauges.put("PROCESS_CPU_USED", system.getProcessCpuLoad() * cores);
			gauges.put("LOAD_AVERAGE", system.getSystemLoadAverage());
			gauges.put("MEMORY_CAPACITY", (double) system.getTotalMemorySize());
			gauges.put("MEMORY_USED", (double) (system.getTotalMemorySize() - system.getFreeMemorySize()));
			if (system instanceof UnixOperatingSystemMXBean unix) {
				gauges.put("OPEN_FILES", (double) unix.getOpenFileDescriptorCount());
				gauges.put("MAX_OPEN_FILES", (double) unix.getMaxFileDescriptorCount());
			}
		}
		MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
		gauges.put("HEAP_USED_BYTES", (double) heap.getUsed());
		gauges.put("HEAP_MAX_BYTES", (double) heap.getMax());
		gauges.values().removeIf((value) -> !(value >= 0));
		return gauges;
	}

	private static boolean isPresent(String className) {
		try {
			Class.forName(className);
			return true;
		}
		catch (ClassNotFoundException ex) {
			return false;
		}
	}

	/**
	 * Measures the free and total space of a disk. The {@link FileStore} is cached,
	 * because looking it up reads the entire mount table.
	 */
	private static final class Disk implements Supplier<Map<String, Double>> {

		private final Path directory;

		private volatile @Nullable FileStore store;

		Disk(Path directory) {
			this.directory = directory;
		}

		@Override
		public Map<String, Double> get() {
			try {
				FileStore known = this.store;
				FileStore found = (known != null) ? known : Files.getFileStore(this.directory);
				this.store = found;
				return Map.of("DISK_FREE_BYTES", (double) found.getUsableSpace(), "DISK_TOTAL_BYTES",
						(double) found.getTotalSpace());
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

	/**
	 * A group of gauges that are read together, and the recent samples of each gauge.
	 */
	private static final class Source {

		private final Supplier<Map<String, Double>> gauges;

		private final int capacity;

		@GuardedBy("this")
		private final Map<String, Deque<Double>> samples = new TreeMap<>();

		private final AtomicBoolean reading = new AtomicBoolean();

		/**
		 * Whether the last read succeeded. If it did not, the samples are stale and are
		 * omitted from the report.
		 */
		@GuardedBy("this")
		private boolean present;

		private final LogLimiter failureWarning = new LogLimiter();

		Source(Supplier<Map<String, Double>> gauges, int capacity) {
			this.gauges = gauges;
			this.capacity = capacity;
		}

		void read() {
			if (!this.reading.compareAndSet(false, true)) {
				failed("has been blocked since the last sample", null);
				return;
			}
			Callbacks.guard(() -> add(this.gauges.get()), (ex) -> {
				this.reading.set(false);
				failed("failed", ex);
			});
		}

		private synchronized void add(Map<String, Double> sample) {
			this.reading.set(false);
			this.present = true;
			this.samples.keySet().retainAll(sample.keySet());
			for (Map.Entry<String, Double> gauge : sample.entrySet()) {
				Deque<Double> window = this.samples.computeIfAbsent(gauge.getKey(), (key) -> new ArrayDeque<>());
				if (window.size() == this.capacity) {
					window.removeFirst();
				}
				window.addLast(gauge.getValue());
			}
		}

		private synchronized void failed(String what, @Nullable Throwable failure) {
			this.present = false;
			if (this.failureWarning.once()) {
				logger.warn(
						"Reading the resource usage of this instance {}. The affected values are omitted from "
								+ "heartbeats until they can be read again. This warning is logged only once.",
						what, failure);
			}
		}

		synchronized void report(Map<String, Object> means, Map<String, Double> last) {
			if (this.present) {
				this.samples.forEach((name, window) -> {
					means.put(name, window.stream().mapToDouble(Double::doubleValue).average().orElseThrow());
					last.put(name, window.getLast());
				});
			}
		}

	}

}
