package io.submarine.cluster.internal.registration;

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
import java.util.function.Supplier;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.submarine.cluster.internal.concurrent.BoundedPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures the resource usage of this process with each heartbeat, and reports it as
 * JSON: averages over a sliding window, and the last sample in an object of its own, for
 * example <pre>{"CPU_USED": 0.7, ..., "last": {"CPU_USED": 1.3, ...}}</pre>
 * {@code CPU_CAPACITY} and {@code CPU_USED} are in cores, {@code MEMORY_CAPACITY} and
 * {@code MEMORY_USED} in bytes; the other names have their unit.
 * <p>
 * Thread-safe. A disk may not answer for minutes. So each sample is taken on a thread
 * that it may block, and a source is not read again before it has answered.
 */
public final class UsageSampler implements Supplier<byte[]>, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(UsageSampler.class);

	private static final int MAX_SAMPLES = 10_000;

	private static final Duration IDLE = Duration.ofSeconds(10);

	private final List<Source> sources;

	private final ThreadPoolExecutor executor;

	/**
	 * Creates a sampler, which takes its first sample at once.
	 * @param interval the time from one heartbeat to the next
	 * @param window the time over which averages are computed
	 * @param directory a directory on the disk to measure; null to measure none
	 * @throws IllegalArgumentException if the window has no heartbeat, or too many
	 */
	public UsageSampler(Duration interval, Duration window, @Nullable Path directory) {
		this(interval, window, (directory != null) ? List.of(UsageSampler::process, new Disk(directory))
				: List.of(UsageSampler::process));
	}

	UsageSampler(Duration interval, Duration window, List<Supplier<Map<String, Double>>> gauges) {
		long samples = window.toNanos() / interval.toNanos();
		if (samples < 1 || samples > MAX_SAMPLES) {
			throw new IllegalArgumentException(
					"usageWindow is %s: it must hold from 1 to %s heartbeats, one each %s (heartbeat-interval)"
						.formatted(window, MAX_SAMPLES, interval));
		}
		this.sources = gauges.stream().map((source) -> new Source(source, (int) samples)).toList();
		// One thread for each source that may block, and one that finds out.
		this.executor = BoundedPool.withoutQueue("cluster-usage", gauges.size() + 1, IDLE);
		sample();
	}

	/** Reports the present samples, and begins to take the next one. */
	@Override
	public byte[] get() {
		Map<String, Object> usage = new TreeMap<>();
		Map<String, Double> last = new TreeMap<>();
		this.sources.forEach((source) -> source.report(usage, last));
		sample();
		usage.put("last", last);
		return JsonMapper.shared().writeValueAsBytes(usage);
	}

	/** If a source blocks, the next sample skips it, and reads those after it. */
	private void sample() {
		this.executor.execute(() -> this.sources.forEach(Source::read));
	}

	/**
	 * Ends sampling. A source that does not return is interrupted and not awaited.
	 */
	@Override
	public void close() {
		this.executor.shutdownNow();
	}

	/**
	 * Measures this process and its machine. In a container, processors and memory are
	 * those of the container. Values that the system does not provide are left out.
	 */
	private static Map<String, Double> process() {
		Map<String, Double> gauges = new HashMap<>();
		double cores = Runtime.getRuntime().availableProcessors();
		gauges.put("CPU_CAPACITY", cores);
		if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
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

	/** Finds its file store only once, because that reads the table of all mounts. */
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

	/** Gauges that are read together, with their samples. */
	private static final class Source {

		private final Supplier<Map<String, Double>> gauges;

		private final int capacity;

		private final Map<String, Deque<Double>> samples = new TreeMap<>();

		private boolean reading;

		/** Whether the last reading succeeded, so that the samples are up to date. */
		private boolean present;

		private boolean warned;

		Source(Supplier<Map<String, Double>> gauges, int capacity) {
			this.gauges = gauges;
			this.capacity = capacity;
		}

		/** Returns whether the source may be read now. */
		private synchronized boolean begin() {
			if (this.reading) {
				failed("has not answered since the last heartbeat", null);
				return false;
			}
			this.reading = true;
			return true;
		}

		void read() {
			if (!begin()) {
				return;
			}
			try {
				Map<String, Double> sample = this.gauges.get();
				synchronized (this) {
					this.reading = false;
					this.present = true;
					this.samples.keySet().retainAll(sample.keySet());
					sample.forEach(this::add);
				}
			}
			catch (Throwable ex) {
				synchronized (this) {
					this.reading = false;
					failed("failed", ex);
				}
			}
		}

		private void add(String name, double value) {
			Deque<Double> window = this.samples.computeIfAbsent(name, (key) -> new ArrayDeque<>());
			if (window.size() == this.capacity) {
				window.removeFirst();
			}
			window.addLast(value);
		}

		private void failed(String what, @Nullable Throwable failure) {
			this.present = false;
			if (!this.warned) {
				logger.warn("Reading the resource usage of this process {}; this is logged only once", what, failure);
			}
			this.warned = true;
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
