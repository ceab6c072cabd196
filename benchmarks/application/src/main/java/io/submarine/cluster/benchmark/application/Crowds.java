package io.submarine.cluster.benchmark.application;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.benchmark.application.FeatureApplication.Workloads;
import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.testing.FreePorts;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;

/** The workloads whose size is a number of entries, watches, tasks or jobs. */
@Profile(FeatureApplication.LIBRARY)
class Crowds implements Workloads {

	private static final int THREADS = 64;

	private final Cluster cluster;

	private final ClusterMetadataOperations metadata;

	private final ClusterScheduler scheduler;

	private final Environment environment;

	private final Web web;

	Crowds(Cluster cluster, ClusterScheduler scheduler, Environment environment, Web web) {
		this.cluster = cluster;
		this.metadata = cluster.metadata().withTimeout(Duration.ofSeconds(30));
		this.scheduler = scheduler;
		this.environment = environment;
		this.web = web;
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		all.put("put beside entries", (trial) -> all.get("put").prepare(withEntries(trial)));
		all.put("put beside watches", (trial) -> all.get("put").prepare(withWatches(trial)));
		all.put("put beside tasks", (trial) -> all.get("put").prepare(withTasks(trial)));
		all.put("put beside jobs", (trial) -> all.get("put").prepare(withJobs(trial)));
		all.put("scrape", (trial) -> {
			withJobs(trial);
			return Workload.blocking(() -> this.web.expect("/actuator/prometheus", "submarine_cluster"));
		});
		all.put("console", (trial) -> {
			withJobs(trial);
			return Workload.blocking(() -> {
				this.web.expect("/actuator/cluster", this.cluster.name());
				this.web.expect("/actuator/cluster/" + this.cluster.name() + "/jobs", "benchmark/annotated");
			});
		});
		all.put("backup", (trial) -> backup(withEntries(trial)));
		all.put("restore", (trial) -> restore(withEntries(trial)));
	}

	private Trial withEntries(Trial trial) throws Exception {
		inParallel(trial, (name) -> this.metadata.put(name, trial.value()));
		trial.atEnd(() -> inParallel(trial, this.metadata::delete));
		return trial;
	}

	private Trial withWatches(Trial trial) throws Exception {
		Queue<Watch> watches = new ConcurrentLinkedQueue<>();
		trial.atEnd(() -> watches.forEach(Watch::close));
		inParallel(trial, (name) -> watches.add(this.metadata.watch(name + "/", Order.class, (change) -> {
		}, WatchOptions.fromNow())));
		return trial;
	}

	private Trial withTasks(Trial trial) throws Exception {
		inParallel(trial, (name) -> this.cluster.tasks()
			.enqueue(Task.of("order", trial.value()).id(name).after(Duration.ofDays(1))));
		trial.atEnd(() -> inParallel(trial, (name) -> this.cluster.tasks().cancel("order", name)));
		return trial;
	}

	/** A query for a job waits until the earlier registrations have been sent. */
	private Trial withJobs(Trial trial) throws Exception {
		inParallel(trial, (name) -> this.scheduler.schedule(name,
				JobSchedule.fixedRate(Duration.ofDays(1)).withInitialDelay(Duration.ofDays(1)), () -> {
				}));
		trial.atEnd(() -> {
			inParallel(trial, this.scheduler::remove);
			awaitJobs();
		});
		Trial.check(awaitJobs() > trial.size(), "Not all jobs were registered");
		return trial;
	}

	private int awaitJobs() {
		return this.cluster.jobs().list().size();
	}

	private Operation backup(Trial trial) {
		ByteArrayOutputStream output = new ByteArrayOutputStream();
		return Workload.blocking(() -> {
			output.reset();
			this.cluster.server().orElseThrow().backup(output);
			Trial.check(output.size() > trial.size(), "The backup is too small");
		});
	}

	/**
	 * Starts a new cluster of one instance from a backup, reads from it, and stops it.
	 */
	private Operation restore(Trial trial) throws IOException {
		Path file = trial.folder().resolve("data/" + trial.name() + ".backup");
		try (OutputStream output = Files.newOutputStream(file)) {
			this.cluster.server().orElseThrow().backup(output);
		}
		return Workload.blocking(() -> {
			String name = "restored-" + UUID.randomUUID();
			String address = this.environment.matchesProfiles("database") ? "database:" + name
					: "127.0.0.1:" + FreePorts.next();
			try (ConfigurableApplicationContext restored = new SpringApplicationBuilder(Restored.class)
				.web(WebApplicationType.NONE)
				.profiles(this.environment.getActiveProfiles())
				.run("--submarine.server.addr=" + address, "--submarine.cluster.restore-from=" + file,
						"--submarine.cluster.data-dir=" + file.resolveSibling(name), "--submarine.cluster.caches=",
						"--spring.datasource.url=" + this.environment.getProperty("spring.datasource.url", ""))) {
				long count = restored.getBean(Cluster.class)
					.metadata()
					.withTimeout(Duration.ofMinutes(1))
					.count("unrelated-");
				Trial.check(count == trial.size(), "The restored cluster has %s entries".formatted(count));
			}
		});
	}

	private static void inParallel(Trial trial, Consumer<String> action) throws Exception {
		ExecutorService threads = Executors.newFixedThreadPool(THREADS);
		try {
			for (Future<Object> result : threads.invokeAll(IntStream.range(0, trial.size())
				.mapToObj((i) -> Executors.callable(() -> action.accept("unrelated-" + i)))
				.toList())) {
				result.get();
			}
		}
		finally {
			threads.shutdown();
		}
	}

	@EnableAutoConfiguration
	static class Restored {

	}

}
