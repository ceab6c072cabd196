package io.submarine.cluster.internal.member;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.OverridingClassLoader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

/** Tests the resource usage JSON that an instance reports to the cluster. */
@ExtendWith(OutputCaptureExtension.class)
class UsageSamplerTests {

	private static final Duration BEAT = Duration.ofSeconds(10);

	private final CountDownLatch release = new CountDownLatch(1);

	private UsageSampler sampler;

	@AfterEach
	void close() {
		this.release.countDown();
		if (this.sampler != null) {
			this.sampler.close();
		}
	}

	private void sample(Duration window, Path directory) {
		this.sampler = new UsageSampler(BEAT, window, directory);
	}

	@SafeVarargs
	@SuppressWarnings("varargs") // the list is only read
	private void sampleFrom(Duration window, Supplier<Map<String, Double>>... sources) {
		this.sampler = new UsageSampler(BEAT, window, List.of(sources));
	}

	private JsonNode usage() {
		return JsonMapper.shared().readTree(new String(this.sampler.get(), StandardCharsets.UTF_8));
	}

	/** Takes samples until the given gauge is reported. */
	private JsonNode awaitUsage(String gauge) {
		return await().until(this::usage, (usage) -> usage.path("last").has(gauge));
	}

	@Test
	void cpuIsReportedInCoresAndMemoryAndDiskInBytes(@TempDir Path directory) {
		sample(Duration.ofMinutes(5), directory);
		awaitUsage("DISK_FREE_BYTES");
		JsonNode last = awaitUsage("CPU_CAPACITY").get("last");
		double cores = last.get("CPU_CAPACITY").asDouble();
		assertThat(cores).isEqualTo(Runtime.getRuntime().availableProcessors());
		assertThat(last.get("CPU_USED").asDouble()).isBetween(0.0, cores);
		assertThat(last.get("MEMORY_USED").asDouble()).isBetween(1e6, last.get("MEMORY_CAPACITY").asDouble());
		assertThat(last.get("HEAP_USED_BYTES").asDouble()).isBetween(1e6, last.get("HEAP_MAX_BYTES").asDouble());
		assertThat(last.get("DISK_FREE_BYTES").asDouble()).isBetween(0.0, last.get("DISK_TOTAL_BYTES").asDouble());
		assertThat(usage().propertyNames()).containsAll(last.propertyNames());
	}

	@Test
	void heapIsReportedOnARuntimeWithoutTheExtendedManagementModule() throws Exception {
		ClassLoader runtime = new OverridingClassLoader(getClass().getClassLoader()) {
			@Override
			protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
				if (name.startsWith("com.sun.management.")) {
					throw new ClassNotFoundException(name);
				}
				return super.loadClass(name, resolve);
			}

			@Override
			protected boolean isEligibleForOverriding(String name) {
				return name.startsWith(UsageSampler.class.getName());
			}
		};
		Method process = runtime.loadClass(UsageSampler.class.getName()).getDeclaredMethod("process");
		process.setAccessible(true);
		assertThat(process.invoke(null)).asString().contains("HEAP_USED_BYTES").doesNotContain("CPU_USED");
	}

	@Test
	void reportedValueIsTheAverageOverTheSamplingWindow() {
		AtomicInteger count = new AtomicInteger();
		sampleFrom(BEAT.multipliedBy(4), () -> Map.of("QUEUE_LENGTH", (double) count.getAndIncrement()));
		JsonNode usage = await().until(this::usage, (read) -> read.path("last").path("QUEUE_LENGTH").asDouble() >= 10);
		double last = usage.get("last").get("QUEUE_LENGTH").asDouble();
		assertThat(usage.get("QUEUE_LENGTH").asDouble()).isCloseTo(last - 1.5, within(1e-9));
	}

	@Test
	void defaultHeartbeatsShareASampleAndTheAverageStillCoversTheWindow() {
		AtomicInteger samples = new AtomicInteger();
		AtomicInteger heartbeats = new AtomicInteger();
		this.sampler = new UsageSampler(Duration.ofSeconds(3), Duration.ofSeconds(18),
				List.of(() -> Map.of("COUNT", (double) samples.incrementAndGet())));
		JsonNode usage = await().pollInterval(Duration.ofMillis(10)).until(() -> {
			heartbeats.incrementAndGet();
			return usage();
		}, (read) -> read.path("last").path("COUNT").asDouble() >= 5);
		assertThat(heartbeats).hasValueGreaterThan(10);
		assertThat(usage.get("COUNT").asDouble()).isEqualTo(usage.get("last").get("COUNT").asDouble() - 0.5);
	}

	@Test
	void windowThatIsShorterThanTheHeartbeatIntervalHoldsOneSample() {
		sampleFrom(BEAT.dividedBy(2), () -> Map.of("QUEUE_LENGTH", 7.0));
		assertThat(awaitUsage("QUEUE_LENGTH").get("QUEUE_LENGTH").asDouble()).isEqualTo(7);
	}

	@Test
	void failingMetricSourceIsLoggedOnceAndReportedAfterItRecovers(CapturedOutput output) {
		AtomicInteger asked = new AtomicInteger();
		sampleFrom(Duration.ofMinutes(5), () -> {
			if (asked.incrementAndGet() < 3) {
				throw new IllegalStateException("no GPU");
			}
			return Map.of("GPU_USED", 0.5);
		});
		assertThat(awaitUsage("GPU_USED").get("GPU_USED").asDouble()).isEqualTo(0.5);
		assertThat(output).containsOnlyOnce("no GPU");
	}

	@Test
	void blockedMetricSourceIsOmittedWithoutDelayingOtherSources(CapturedOutput output) {
		AtomicInteger asked = new AtomicInteger();
		Supplier<Map<String, Double>> blocking = () -> {
			if (asked.incrementAndGet() > 1) {
				hold(this.release);
			}
			return Map.of("BLOCKING", 1.0);
		};
		AtomicInteger count = new AtomicInteger();
		this.sampler = new UsageSampler(BEAT, Duration.ofMinutes(5),
				List.of(blocking, () -> Map.of("OTHER", (double) count.incrementAndGet())));
		await().until(() -> {
			JsonNode last = usage().get("last");
			return last.path("OTHER").asDouble() > 10 && !last.has("BLOCKING");
		});
		assertThat(asked).hasValue(2);
		assertThat(output).contains("has been blocked since the last sample");
		this.release.countDown();
		awaitUsage("BLOCKING");
	}

	private static void hold(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Test
	void closedSamplerStopsItsThreadsAndTakesNoMoreSamples() {
		AtomicInteger asked = new AtomicInteger();
		sampleFrom(Duration.ofMinutes(5), () -> Map.of("ASKED", (double) asked.incrementAndGet()));
		awaitUsage("ASKED");
		this.sampler.close();
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().startsWith("cluster-usage")));
		int before = asked.get();
		this.sampler.get();
		assertThat(asked).hasValue(before);
	}

}
