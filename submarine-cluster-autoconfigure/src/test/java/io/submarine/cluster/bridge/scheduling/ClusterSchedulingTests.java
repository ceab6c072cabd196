package io.submarine.cluster.bridge.scheduling;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

class ClusterSchedulingTests {

	private static final Set<String> ALL = Set.of("plain", "delay", "rate", "cron", "once");

	@RegisterExtension
	final Instances instances = new Instances(ClusterSchedulingAutoConfiguration.class,
			TaskSchedulingAutoConfiguration.class);

	@Test
	void everyKindOfTaskRunsOnTheLeaderOnlyAndMovesWithIt() {
		this.instances.start(NoClusterTasks.class);
		ConfigurableApplicationContext leader = this.instances.start(Tasks.class);
		Map<String, String> ran = leader.getBean(Tasks.class).ran;
		await().until(() -> ran.keySet().equals(ALL));
		Tasks second = this.instances.start(Tasks.class).getBean(Tasks.class);
		ran.clear();
		await().until(() -> ran.size() == 4 && !second.ran.isEmpty());
		assertThat(second.ran).containsOnlyKeys("plain");
		assertThat(ran.get("rate")).as("a thread of Boot's scheduler").startsWith("scheduling-");
		assertThat(leader.getBean(ScheduledTaskHolder.class).getScheduledTasks())
			.anyMatch((task) -> task.toString().endsWith("later") && task.nextExecution() != null);
		leader.getBean(Cluster.class).drain(Duration.ofSeconds(30));
		ran.clear();
		await().until(() -> second.ran.keySet().equals(ALL) && !ran.isEmpty());
		assertThat(ran).containsOnlyKeys("plain");
	}

	@Test
	void runEndsWithItsLocksBeforeTheNextLeaderBegins() {
		this.instances.start();
		ConfigurableApplicationContext leader = this.instances.start(LongRun.class);
		LongRun first = leader.getBean(LongRun.class);
		await().until(() -> first.begun.get() == 1);
		Tasks next = this.instances.start(Tasks.class).getBean(Tasks.class);
		CompletableFuture<Void> closed = CompletableFuture.runAsync(leader::close, (task) -> new Thread(task).start());
		try {
			await().during(Duration.ofMillis(500))
				.until(() -> leader.isClosed() && !closed.isDone() && !next.ran.containsKey("delay"));
		}
		finally {
			first.finish.complete(null);
		}
		closed.join();
		assertThat(first.heldAtTheEnd).isTrue();
		assertThat(first.begun).hasValue(1);
		await().until(() -> next.ran.containsKey("delay"));
	}

	@Test
	void processThatHasLostLeadershipBeginsNoRunBesideItsOldOne() {
		ConfigurableApplicationContext context = this.instances.start(LongRun.class,
				"spring.task.scheduling.pool.size=2");
		LongRun task = context.getBean(LongRun.class);
		await().until(() -> task.begun.get() == 1);
		this.instances.endLeaseOf("scheduled-tasks");
		TicketLocks locks = TicketLocks.of(context.getBean(ClusterLocks.class));
		try {
			await().during(Duration.ofMillis(500)).until(() -> locks.lostCount() == 2 && task.begun.get() == 1);
		}
		finally {
			task.finish.complete(null);
		}
		await().until(() -> task.begun.get() > 1);
	}

	@Test
	void schedulerOfTheApplicationsConfigurerIsUsed() {
		Tasks tasks = this.instances.start(OwnScheduler.class).getBean(Tasks.class);
		await().until(() -> tasks.ran.containsKey("rate"));
		assertThat(tasks.ran.get("rate")).startsWith("own-");
		Tasks second = this.instances.start(OwnScheduler.class).getBean(Tasks.class);
		await().during(Duration.ofMillis(200)).until(() -> second.ran.keySet().equals(Set.of("plain")));
	}

	@Test
	void withoutAClusterABeanOfThatNameRunsTheTasks() {
		Tasks tasks = this.instances.start(NamedScheduler.class, "submarine.cluster.enabled=false")
			.getBean(Tasks.class);
		await().until(() -> tasks.ran.keySet().equals(ALL));
	}

	static class NamedScheduler extends Tasks {

		@Bean
		static SimpleAsyncTaskScheduler clusterScheduler() {
			return new SimpleAsyncTaskScheduler();
		}

	}

	@EnableScheduling
	static class NoClusterTasks {

	}

	@EnableScheduling
	static class Tasks {

		/** The threads by the kinds of tasks. */
		final Map<String, String> ran = new ConcurrentHashMap<>();

		@Scheduled(fixedDelay = 20)
		void plain() {
			ran("plain");
		}

		@Scheduled(fixedDelay = 20, scheduler = "clusterScheduler")
		void delay() {
			ran("delay");
		}

		@Scheduled(fixedRate = 20, initialDelay = 20, scheduler = "clusterScheduler")
		void rate() {
			ran("rate");
		}

		@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
		void cron() {
			ran("cron");
		}

		@Scheduled(initialDelay = 20, scheduler = "${scheduler:clusterScheduler}")
		void once() {
			ran("once");
		}

		@Scheduled(initialDelayString = "1h", fixedDelay = 20, scheduler = "clusterScheduler")
		void later() {
			ran("later");
		}

		private void ran(String kind) {
			this.ran.put(kind, Thread.currentThread().getName());
		}

	}

	static class OwnScheduler extends Tasks implements SchedulingConfigurer, AutoCloseable {

		private final SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			this.scheduler.setThreadNamePrefix("own-");
			registrar.setTaskScheduler(this.scheduler);
		}

		@Override
		public void close() {
			this.scheduler.close();
		}

	}

	@EnableScheduling
	static class LongRun {

		final AtomicInteger begun = new AtomicInteger();

		final CompletableFuture<Void> finish = new CompletableFuture<>();

		private final ClusterLocks locks;

		volatile boolean heldAtTheEnd;

		LongRun(ClusterLocks locks) {
			this.locks = locks;
		}

		@Scheduled(fixedDelay = 20, scheduler = "clusterScheduler")
		void run() {
			try (ClusterLock lock = this.locks.acquire("of-the-run")) {
				this.begun.incrementAndGet();
				this.finish.join();
				this.heldAtTheEnd = lock.isHeld();
			}
		}

	}

}
