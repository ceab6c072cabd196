package io.submarine.cluster.benchmark.product;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.ProcessorTime;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A process that contains many instances of an application with jobs. Each is a Boot
 * application with its own connection and scheduler, as in a process of its own.
 */
public final class JobInstances {

	private final String servers;

	private final Deque<ConfigurableApplicationContext> instances = new ArrayDeque<>();

	private final Set<Run> runs = ConcurrentHashMap.newKeySet();

	private final Queue<Run> repeated = new ConcurrentLinkedQueue<>();

	/**
	 * Part of the application's name, so that no job finds the record of an earlier one.
	 */
	private int generation;

	private JobInstances(String servers) {
		this.servers = servers;
	}

	/**
	 * Starts the process for the given servers.
	 * @param arguments all addresses
	 */
	public static void main(String[] arguments) {
		JobInstances all = new JobInstances(arguments[0]);
		CommandLoop.run(Map.of("start", all::start, "stop", (request) -> all.stop(), "runs", (request) -> all.runs(),
				"processor-time", new ProcessorTime(), "call", new LockedCalls(arguments[0])));
	}

	static ConfigurableApplicationContext application(String servers,
			ApplicationContextInitializer<GenericApplicationContext> beans, String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.properties("submarine.server.addr=" + servers, "submarine.cluster.role=client",
					"submarine.cluster.security.mode=none", "submarine.cluster.await-quorum=30s")
			.properties(properties)
			.initializers(beans)
			.run();
	}

	private Message start(Message request) {
		long period = request.number("period");
		this.instances.push(application(this.servers, (context) -> {
			for (int i = 0; i < request.number("jobs"); i++) {
				String name = "job" + i;
				context.registerBean(name, Job.class, () -> new Job(() -> count(name, period)));
			}
		}, "spring.application.name=jobs-" + this.generation, "cron=" + request.text("cron")));
		return Message.of("done");
	}

	/**
	 * Takes the time of a run from the clock, because reading its record would add to the
	 * cost. A late run cannot look like the next one: times during a run are skipped.
	 */
	private void count(String job, long period) {
		Run run = new Run(job, System.currentTimeMillis() / 1_000 / period * period);
		if (!this.runs.add(run)) {
			this.repeated.add(run);
		}
	}

	private Message runs() {
		if (!this.repeated.isEmpty()) {
			throw new IllegalStateException(
					"%s times ran twice, first %s".formatted(this.repeated.size(), this.repeated.peek()));
		}
		return Message.of("done").with("runs", this.runs.size());
	}

	/** The newest first, so that the jobs do not move from each instance to the next. */
	private Message stop() {
		while (!this.instances.isEmpty()) {
			this.instances.pop().close();
		}
		Message total = runs();
		this.runs.clear();
		this.generation++;
		return total;
	}

	private record Run(String job, long epochSecond) {
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableScheduling
	static class Application {

	}

	static class Job {

		private final Runnable work;

		Job(Runnable work) {
			this.work = work;
		}

		@Scheduled(cron = "${cron}", scheduler = "clusterScheduler")
		void run() {
			this.work.run();
		}

	}

}
