package io.submarine.cluster.integration.endtoend;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchOptions;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Measures the overhead of a client. It starts one Spring Boot application without the
 * cluster and one as a client, and compares threads and heap usage after a workload. The
 * only argument is the server list.
 */
public final class ClientMain {

	/** Printed before the names of the additional threads, separated by commas. */
	static final String THREADS = "threads: ";

	/** Printed before the additional live heap in bytes. */
	static final String HEAP = "heap: ";

	/** Printed before the live heap of the whole process in bytes. */
	static final String ALL_HEAP = "heap of the process: ";

	/**
	 * The prefix of the line that reports whether both applications and the watch still
	 * work.
	 */
	static final String OPEN = "all open: ";

	private static final String MEMBER = "footprint";

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final int CALLS = 500;

	private ClientMain() {
	}

	public static void main(String[] arguments) {
		ConfigurableApplicationContext bare = start("submarine.cluster.enabled=false");
		long heapBefore = liveHeap();
		Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
		try (ConfigurableApplicationContext client = start("submarine.server.addr=" + arguments[0],
				"submarine.cluster.role=client", "submarine.cluster.security.mode=none",
				"submarine.interpreter.group-id=" + MEMBER); Watch watch = work(client)) {
			Set<Thread> threads = threadsAtRest();
			threads.removeAll(threadsBefore);
			long heap = liveHeap();
			System.out.println(THREADS + String.join(",", threads.stream().map(Thread::getName).sorted().toList()));
			System.out.println(ALL_HEAP + heap);
			System.out.println(HEAP + (heap - heapBefore));
			System.out.println(OPEN + (seesAChange(client, watch) && bare.isActive()));
		}
		bare.close();
	}

	private static ConfigurableApplicationContext start(String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties(properties)
			.run();
	}

	/** Makes each kind of call, first sequentially and then concurrently. */
	private static Watch work(ConfigurableApplicationContext context) {
		ClusterMetadataTemplate metadata = context.getBean(ClusterMetadataTemplate.class);
		AsyncClusterMetadataOperations async = metadata.async();
		AtomicInteger seen = new AtomicInteger();
		Watch watch = metadata.watch("footprint/", String.class, (change) -> seen.incrementAndGet(),
				WatchOptions.fromNow());
		for (int call = 0; call < CALLS; call++) {
			metadata.put("footprint/" + call, "x");
			metadata.get("footprint/" + call, String.class);
		}
		List<CompletableFuture<?>> many = IntStream.range(0, CALLS)
			.<CompletableFuture<?>>mapToObj((call) -> async.put("footprint/" + call, "y"))
			.toList();
		many.forEach(CompletableFuture::join);
		List<CompletableFuture<?>> submitted = IntStream.range(0, CALLS)
			.<CompletableFuture<?>>mapToObj((call) -> metadata.submit("footprint/submitted/" + call, "z"))
			.toList();
		submitted.forEach(CompletableFuture::join);
		var _ = context.getBean(ClusterMembers.class).await(MEMBER, LIMIT).orElseThrow();
		while (seen.get() < 3 * CALLS) {
			LockSupport.parkNanos(1_000_000);
		}
		metadata.list("footprint/", String.class);
		return watch;
	}

	private static boolean seesAChange(ConfigurableApplicationContext context, Watch watch) {
		long revision = context.getBean(ClusterMetadataTemplate.class).put("footprint/last", "x").modRevision();
		long end = System.nanoTime() + LIMIT.toNanos();
		while (watch.revision() < revision && System.nanoTime() - end < 0) {
			LockSupport.parkNanos(1_000_000);
		}
		return watch.revision() >= revision;
	}

	/** Returns the threads after the idle callback threads have ended. */
	private static Set<Thread> threadsAtRest() {
		long end = System.nanoTime() + LIMIT.toNanos();
		Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
		while (System.nanoTime() - end < 0 && threads.stream()
			.anyMatch((thread) -> thread.getName().matches("(cluster-service|ForkJoinPool).*"))) {
			LockSupport.parkNanos(100_000_000);
			threads = new HashSet<>(Thread.getAllStackTraces().keySet());
		}
		return threads;
	}

	/** Collects garbage until the heap no longer shrinks. */
	private static long liveHeap() {
		long least = Long.MAX_VALUE;
		for (long used = least - 1; used < least; used = used()) {
			least = used;
		}
		return least;
	}

	private static long used() {
		System.gc();
		return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
	}

	/** An application with all auto-configurations. */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
