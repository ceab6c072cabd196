package io.submarine.tutorial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.tutorial.Shop.Instance;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A model of Kubernetes with the tutorial's manifest. It starts, probes and terminates
 * pods, and balances requests over the ready pods. It is stricter than the manifest in
 * two ways: each process gets an empty data directory, and one failed probe takes a pod
 * out of service.
 */
final class Platform implements AutoCloseable {

	private final ScheduledExecutorService kubelet = Executors.newScheduledThreadPool(12);

	private final Customer prober = new Customer();

	private final List<Pod> pods = new CopyOnWriteArrayList<>();

	private final AtomicInteger requests = new AtomicInteger();

	private final Shop shop;

	private final Path directory;

	private final String probePath;

	private final int preStopSeconds;

	private final int graceSeconds;

	Platform(Shop shop, Path directory) throws IOException {
		this.shop = shop;
		this.directory = directory;
		String manifest = Tutorial.section("Deploy on Kubernetes");
		this.probePath = Tutorial.find("httpGet: \\{path: (.*?),", manifest).get(0);
		this.preStopSeconds = Integer.parseInt(Tutorial.find("sleep: \\{seconds: (\\d+)", manifest).get(0));
		this.graceSeconds = Integer.parseInt(Tutorial.find("terminationGracePeriodSeconds: (\\d+)", manifest).get(0));
	}

	Pod launch(String... arguments) throws IOException {
		List<String> all = new ArrayList<>(List.of(arguments));
		all.add("--submarine.cluster.environment=production");
		all.add("--submarine.cluster.data-dir=" + Files.createTempDirectory(this.directory, "data"));
		Pod pod = new Pod(this.shop.start(all.toArray(String[]::new)));
		this.pods.add(pod);
		var _ = this.kubelet.scheduleWithFixedDelay(() -> probe(pod), 0, 500, TimeUnit.MILLISECONDS);
		return pod;
	}

	/** Launches pods together, and waits until all of them are ready. */
	List<Pod> start(int count) throws IOException {
		List<Pod> started = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			started.add(launch());
		}
		for (Pod pod : started) {
			await("readiness in " + pod.instance.logFile())
				.failFast("The shop has exited. See " + pod.instance.logFile(), () -> !pod.isAlive())
				.until(() -> pod.ready);
		}
		return started;
	}

	private void probe(Pod pod) {
		try {
			boolean ready = !pod.removed && pod.isAlive()
					&& this.prober.get(pod.instance, this.probePath).statusCode() == 200;
			if (ready && pod.millisUntilReady == 0) {
				pod.millisUntilReady = System.currentTimeMillis() - pod.launchedAt;
			}
			pod.ready = ready;
		}
		catch (Exception ex) {
			pod.ready = false;
		}
	}

	/**
	 * Removes a pod from the load balancer, and sends SIGTERM after the preStop delay and
	 * SIGKILL at the end of the grace period.
	 * @return a future that completes when the process has exited
	 */
	Future<?> terminate(Pod pod) {
		pod.removed = true;
		return this.kubelet.schedule(() -> {
			Process process = pod.instance.process();
			process.destroy();
			if (!process.waitFor(this.graceSeconds - this.preStopSeconds, TimeUnit.SECONDS)) {
				pod.kill();
			}
			return null;
		}, this.preStopSeconds, TimeUnit.SECONDS);
	}

	Optional<Pod> route() {
		List<Pod> ready = current().stream().filter((pod) -> pod.ready).toList();
		return ready.isEmpty() ? Optional.empty()
				: Optional.of(ready.get(this.requests.getAndIncrement() % ready.size()));
	}

	List<Pod> current() {
		return this.pods.stream().filter((pod) -> !pod.removed).toList();
	}

	List<Pod> history() {
		return List.copyOf(this.pods);
	}

	static ConditionFactory await(String what) {
		return Awaitility.await(what)
			.atMost(Duration.ofMinutes(5))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(250))
			.dontCatchUncaughtExceptions();
	}

	@Override
	public void close() {
		this.kubelet.shutdownNow();
	}

	/** One process of the shop. Times are in milliseconds since the epoch. */
	static final class Pod {

		final Instance instance;

		final long launchedAt = System.currentTimeMillis();

		volatile long millisUntilReady;

		volatile long killedAt = Long.MAX_VALUE;

		private volatile boolean ready;

		private volatile boolean removed;

		private Pod(Instance instance) {
			this.instance = instance;
		}

		boolean isAlive() {
			return this.instance.process().isAlive();
		}

		boolean wasKilled() {
			return this.killedAt != Long.MAX_VALUE;
		}

		void kill() {
			this.removed = true;
			this.killedAt = System.currentTimeMillis();
			this.instance.process().destroyForcibly().onExit().join();
		}

	}

}
