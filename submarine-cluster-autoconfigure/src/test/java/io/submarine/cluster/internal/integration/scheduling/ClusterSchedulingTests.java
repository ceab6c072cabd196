package io.submarine.cluster.internal.integration.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.testing.Instances;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class ClusterSchedulingTests {

	private static final Set<String> ALL = Set.of("plain", "delay", "rate", "cron", "once");

	@RegisterExtension
	final Instances instances = new Instances(ClusterSchedulingAutoConfiguration.class,
			TaskSchedulingAutoConfiguration.class);

	@Test
	void jobsOfEveryScheduleTypeRunOnOneInstanceAndFailOverWhenItIsDrained() {
		this.instances.start(NoClusterTasks.class);
		ConfigurableApplicationContext leader = this.instances.start(Tasks.class);
		Map<String, String> ran = leader.getBean(Tasks.class).ran;
		await().until(() -> ran.keySet().equals(ALL));
		Tasks second = this.instances.start(Tasks.class).getBean(Tasks.class);
		ran.clear();
		await().until(() -> ran.size() == 4 && !second.ran.isEmpty());
		assertThat(second.ran).containsOnlyKeys("plain");
		await().untilAsserted(
				() -> assertThat(ran.get("rate")).as("a thread of Boot's scheduler").startsWith("scheduling-"));
		await().untilAsserted(() -> assertThat(leader.getBean(ScheduledTaskHolder.class).getScheduledTasks())
			.anyMatch((task) -> task.toString().endsWith("later") && task.nextExecution() != null));
		leader.getBean(Cluster.class).drain(Duration.ofSeconds(30));
		ran.clear();
		await().until(() -> second.ran.keySet().equals(ALL) && !ran.isEmpty());
		assertThat(ran).containsOnlyKeys("plain");
	}

	@Test
	void pausedContextHandsOverItsJobsAndCanRunThemAgainAfterARestart() {
		ConfigurableApplicationContext paused = this.instances.start(Tasks.class);
		Map<String, String> ran = paused.getBean(Tasks.class).ran;
		await().until(() -> ran.keySet().equals(ALL));
		ConfigurableApplicationContext second = this.instances.start(Tasks.class);
		paused.pause();
		await().until(() -> second.getBean(Tasks.class).ran.keySet().equals(ALL));
		second.close();
		ran.clear();
		paused.restart();
		await().until(() -> ran.keySet().equals(ALL));
	}

	@Test
	void shutdownWaitsForARunningJobBeforeReleasingLocksAndHandingOverTheJob() {
		this.instances.start();
		ConfigurableApplicationContext leader = this.instances.start(LongRun.class);
		LongRun first = leader.getBean(LongRun.class);
		await().until(() -> first.begun.get() == 1);
		LongRun next = this.instances.start(LongRun.class).getBean(LongRun.class);
		next.finish.complete(null);
		CompletableFuture<Void> closed = CompletableFuture.runAsync(leader::close, (task) -> new Thread(task).start());
		try {
			await().during(Duration.ofMillis(500))
				.until(() -> leader.isClosed() && !closed.isDone() && next.begun.get() == 0);
		}
		finally {
			first.finish.complete(null);
		}
		closed.join();
		assertThat(first.heldAtTheEnd).isTrue();
		assertThat(first.begun).hasValue(1);
		await().until(() -> next.begun.get() > 0);
	}

	@Test
	void shutdownWaitsForARunningJobOnlyUntilTheSchedulerLifecyclePhaseTimesOut() {
		ConfigurableApplicationContext context = this.instances.start(LongRun.class);
		LongRun run = context.getBean(LongRun.class);
		await().until(() -> run.begun.get() == 1);
		DefaultLifecycleProcessor lifecycle = context.getBean(DefaultLifecycleProcessor.class);
		lifecycle.setTimeoutPerShutdownPhase(Duration.ofHours(1).toMillis());
		lifecycle.setTimeoutForShutdownPhase(ExecutorConfigurationSupport.DEFAULT_PHASE, 100);
		try {
			assertThat(CompletableFuture.runAsync(context::close, (task) -> new Thread(task).start()))
				.succeedsWithin(Duration.ofSeconds(30));
		}
		finally {
			run.finish.complete(null);
		}
	}

	@Test
	void instanceThatLostItsJobLockStartsNoNewRunUntilThePreviousRunFinishes() {
		ConfigurableApplicationContext context = this.instances.start(LongRun.class,
				"spring.task.scheduling.pool.size=2");
		LongRun task = context.getBean(LongRun.class);
		await().until(() -> task.begun.get() == 1);
		this.instances.endLeaseOf("of-the-run");
		TicketLocks locks = context.getBean(TicketLocks.class);
		try {
			await().during(Duration.ofMillis(500)).until(() -> locks.lostCount() == 3 && task.begun.get() == 1);
		}
		finally {
			task.finish.complete(null);
		}
		await().until(() -> task.begun.get() > 1);
	}

	@Test
	void fencedWriteIsRejectedAfterTheJobHasLostItsLock() {
		ConfigurableApplicationContext context = this.instances.start(LongRun.class, "spring.application.name=shop");
		ClusterMetadataTemplate metadata = context.getBean(Cluster.class).metadata();
		LongRun first = context.getBean(LongRun.class);
		try {
			await().until(() -> first.begun.get() == 1);
			String key = first.lockOfTheJob.key();
			metadata.commit(Transaction.when(key).isPresent().thenPut("books", "in time"));
			LongRun next = this.instances.start(LongRun.class, "spring.application.name=shop").getBean(LongRun.class);
			next.finish.complete(null);
			this.instances.endLeaseOf("of-the-run");
			await().until(() -> next.begun.get() > 0);
			assertThatExceptionOfType(ConditionFailedException.class)
				.isThrownBy(() -> metadata.commit(Transaction.when(key).isPresent().thenPut("books", "too late")));
			assertThat(next.lockOfTheJob.token()).isGreaterThan(first.lockOfTheJob.token());
		}
		finally {
			first.finish.complete(null);
		}
	}

	@Test
	void instanceThatRunsNoJobsKeepsANonDaemonSchedulerThreadUntilShutdown() {
		Report leader = this.instances.start(Reports.class).getBean("daily", Report.class);
		await().until(() -> !leader.locks.isEmpty());
		ConfigurableApplicationContext worker = this.instances.start(Reports.class,
				"spring.task.scheduling.thread-name-prefix=idle-worker-");
		await().untilAsserted(() -> assertThat(threads("idle-worker-")).anyMatch((thread) -> !thread.isDaemon()));
		worker.close();
		await().until(() -> threads("idle-worker-").isEmpty());
	}

	private static List<Thread> threads(String prefix) {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith(prefix))
			.toList();
	}

	@Test
	void exceptionOfAJobReachesTheErrorHandlerOfTheScheduler() {
		List<Throwable> handled = this.instances.start(HandledReports.class).getBean(HandledReports.class).handled;
		await().until(() -> !handled.isEmpty());
		assertThat(handled.get(0)).isInstanceOf(IllegalStateException.class).hasMessage("no mail server");
	}

	@Test
	void cronJobIsSkippedInADaylightSavingGapAndRunsTwiceInAnOverlap() {
		this.instances.start();
		// Berlin changes its clocks on 31 March and on 27 October.
		assertThat(nightlyRuns("2030-03-30T12:00+01:00", "2030-04-01T02:30+02:00")).isZero();
		assertThat(nightlyRuns("2030-10-27T02:30+02:00", "2030-10-27T02:30+01:00")).isOne();
		assertThat(nightlyRuns("2030-10-27T02:30+01:00", "2030-10-28T02:30+01:00")).isOne();
	}

	@Test
	void missedRunIsCaughtUpOnlyWithinTheConfiguredMaxDelay() {
		this.instances.start();
		assertThat(nightlyRuns("2030-01-01T00:00+01:00", "2030-01-01T02:30+01:00")).isZero();
		assertThat(nightlyRuns("2030-01-01T02:46+01:00", "2030-01-02T02:30+01:00")).isZero();
		assertThat(
				nightlyRuns("2030-01-02T02:46+01:00", "2030-01-03T02:30+01:00", "submarine.cluster.jobs.max-delay=17m"))
			.isOne();
	}

	/**
	 * Starts an instance whose clock is fixed at {@code now}, waits until its next run is
	 * scheduled for {@code next}, and returns how often the job ran.
	 */
	private int nightlyRuns(String now, String next, String... properties) {
		try (ConfigurableApplicationContext context = this.instances.start(Nightly.class,
				StringUtils.addStringToArray(properties, "now=" + now))) {
			Cluster cluster = context.getBean(Cluster.class);
			await().untilAsserted(() -> {
				JsonNode job = jobs(cluster, null).at("/jobs/0");
				assertThat(job.at("/nextRun").asString(""))
					.isEqualTo(OffsetDateTime.parse(next).toInstant().toString());
				assertThat(job.at("/lastRun/outcome").asString("")).isNotEqualTo("RUNNING");
			});
			return context.getBean(Nightly.class).runs.get();
		}
	}

	@Test
	void jobsRunOnTheSchedulerSetByACustomSchedulingConfigurer() {
		Tasks tasks = this.instances.start(OwnScheduler.class).getBean(Tasks.class);
		await().until(() -> tasks.ran.containsKey("rate"));
		assertThat(tasks.ran.get("rate")).startsWith("own-");
		Tasks second = this.instances.start(OwnScheduler.class).getBean(Tasks.class);
		await().during(Duration.ofMillis(200)).until(() -> second.ran.keySet().equals(Set.of("plain")));
	}

	@Test
	void customClusterSchedulerBeanRunsTheJobsWhenTheClusterIsDisabled() {
		Tasks tasks = this.instances.start(NamedScheduler.class, "submarine.cluster.enabled=false")
			.getBean(Tasks.class);
		await().until(() -> tasks.ran.keySet().equals(ALL));
	}

	@Test
	void jobsDoNotRunAndOneWarningIsLoggedWhenTheClusterIsDisabled(CapturedOutput output) {
		Tasks tasks = this.instances.start(Tasks.class, "submarine.cluster.enabled=false").getBean(Tasks.class);
		await().during(Duration.ofMillis(200)).until(() -> tasks.ran.keySet().equals(Set.of("plain")));
		assertThat(output.getAll()).containsOnlyOnce("will not run because this application context has no cluster");
	}

	@Test
	void warningIsLoggedForJobsWithoutEnableScheduling(CapturedOutput output) {
		this.instances.start(Report.class, "submarine.cluster.enabled=false");
		assertThat(output).contains("Add @EnableScheduling");
	}

	@Test
	void eachScheduledAnnotationOfEachBeanIsASeparateJobWithALockAndAStoredStatus() {
		ConfigurableApplicationContext context = this.instances.start(Reports.class, "spring.application.name=shop");
		Report lazy = context.getBean("lazy", Report.class);
		await().untilAsserted(() -> assertThat(lazy.locks).containsExactly("shop/lazy.send"));
		Cluster cluster = context.getBean(Cluster.class);
		await().untilAsserted(() -> assertThat(jobs(cluster, null).findValuesAsString("name"))
			.containsExactly("shop/daily.send", "shop/daily.send#2", "shop/lazy.send", "shop/lazy.send#2"));
		await()
			.untilAsserted(() -> assertThat(jobs(cluster, "shop/lazy.send").at("/jobs/0/lastRun/failure").asString(""))
				.isEqualTo("java.lang.IllegalStateException"));
		JsonNode first = jobs(cluster, "shop/lazy.send").at("/jobs/0");
		assertThat(first.at("/lastRun/outcome").asString()).isEqualTo("FAILED");
		assertThat(first.at("/schedule").asString()).isEqualTo("fixed rate 1 h");
		assertThat(jobs(cluster, "shop/lazy.send#2").at("/jobs/0/schedule").asString()).isEqualTo("cron 0 0 0 1 1 *");
		assertThat(cluster.metadata().get("_cluster/jobs/shop/lazy.send#2", byte[].class).orElseThrow()).asString()
			.contains("such as 2020-12-31T15:00:00Z");
		assertThat(jobs(cluster, "shop/lazy.send#2").at("/jobs/0/nextRun").asString()).as("in the zone of the job")
			.endsWith("-12-31T15:00:00Z");
		await().untilAsserted(() -> assertThat(((TicketLocks) cluster.locks()).tickets("", false)).hasSize(1));
	}

	@Test
	void disablingAMethodsFirstScheduleDoesNotChangeTheJobNameOfTheSecond() {
		Cluster cluster = this.instances.start(PartlyDisabled.class, "spring.application.name=shop")
			.getBean(Cluster.class);
		await().untilAsserted(() -> assertThat(jobs(cluster, null).findValuesAsString("name")).singleElement()
			.asString()
			.endsWith(".send#2"));
	}

	@Test
	void recreatedBeanKeepsItsJobNamesAndADuplicateBeanLogsAWarning(CapturedOutput output) {
		ConfigurableApplicationContext context = this.instances.start(Refreshed.class, "spring.application.name=shop");
		context.getBeanFactory().destroyBean("report", context.getBean("report"));
		context.getBean("report");
		Cluster cluster = context.getBean(Cluster.class);
		await().untilAsserted(() -> assertThat(jobs(cluster, null).findValuesAsString("name"))
			.containsExactly("shop/report.send", "shop/report.send#2"));
		assertThat(output).doesNotContain("several objects");
		context.getBean("report");
		assertThat(output).contains("Job 'shop/report.send' is defined by several objects");
	}

	@Test
	void jobOfADestroyedBeanIsLoggedAsStoppedUnlessTheBeanIsRecreatedOrTheContextCloses(CapturedOutput output) {
		ConfigurableApplicationContext kept = this.instances.start(Refreshed.class, "spring.application.name=kept");
		kept.getBeanFactory().destroyBean("report", kept.getBean("report"));
		kept.getBean("report");
		this.instances.start(Reports.class, "spring.application.name=closed").close();
		ConfigurableApplicationContext lost = this.instances.start(Refreshed.class, "spring.application.name=lost");
		lost.getBeanFactory().destroyBean("report", lost.getBean("report"));
		await().untilAsserted(() -> assertThat(output).contains("Job 'lost/report.send' no longer runs",
				"Job 'lost/report.send#2' no longer runs"));
		assertThat(output).doesNotContainPattern("Job '(kept|closed)/.*' no longer runs");
	}

	@Test
	void childContextRunsItsJobsInTheClusterOfItsParent() {
		new ApplicationContextRunner().withParent(this.instances.start())
			.withConfiguration(AutoConfigurations.of(ClusterSchedulingAutoConfiguration.class))
			.withUserConfiguration(Tasks.class)
			.run((child) -> await().until(() -> child.getBean(Tasks.class).ran.keySet().equals(ALL)));
	}

	private static JsonNode jobs(Cluster cluster, @Nullable String prefix) {
		return JsonMapper.shared()
			.valueToTree(new ClusterEndpoint(List.of(ClusterParts.of(cluster, List.of((ClusterInstance) cluster))),
					ClusterEndpoint.ShowEntries.NONE, null)
				.look(cluster.name(), "jobs", null, null, prefix, null));
	}

	@Test
	void missedRunsAreCountedByAMeter() {
		ClusterInstance instance = this.instances.start(Tasks.class, "spring.application.name=shop")
			.getBean(ClusterInstance.class);
		SimpleMeterRegistry meters = new SimpleMeterRegistry();
		new ClusterMetrics(List.of(ClusterParts.of(instance, List.of(instance))), null).bindTo(meters);
		await().until(() -> !jobs(instance, null).findValues("lastRun").isEmpty()
				&& jobs(instance, null).at("/total").asInt() == 5);
		String job = jobs(instance, null).findValuesAsString("name").get(0);
		assertThat(job).endsWith(".cron");
		FunctionCounter late = meters.get("submarine.cluster.jobs.missed")
			.tags("name", job, "cause", "late")
			.functionCounter();
		double before = late.count();
		ClusterLock blocking = instance.locks().acquire("jobs/" + job);
		await().during(Duration.ofMillis(2_100)).until(blocking::isHeld);
		blocking.close();
		await().until(() -> late.count() > before);
	}

	@Test
	void schedulingConfigurerOfALaterAutoConfigurationCannotBypassTheClusterScheduler() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterSchedulingAutoConfiguration.class, Later.class))
			.withUserConfiguration(Tasks.class)
			.run((context) -> await().during(Duration.ofMillis(200))
				.until(() -> context.getBean(Tasks.class).ran.keySet().equals(Set.of("plain"))));
	}

	@Test
	void startupFailsIfAReplacedSchedulerWouldRunJobsOnEveryInstance() {
		try (SimpleAsyncTaskScheduler other = new SimpleAsyncTaskScheduler()) {
			SchedulingConfigurer last = (registrar) -> registrar.setTaskScheduler(other);
			new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(ClusterSchedulingAutoConfiguration.class))
				.withInitializer((context) -> context.getBeanFactory().registerSingleton("last", last))
				.withUserConfiguration(Reports.class)
				.run((context) -> assertThat(context).getFailure()
					.hasMessageContainingAll("daily.send", "would run on every instance"));
		}
	}

	@Test
	void clusterTaskThatIsNotAScheduledBeanMethodFailsStartup() {
		SchedulingConfigurer configurer = (registrar) -> registrar
			.addFixedRateTask(new ScheduledMethodRunnable(new Report(), ClassUtils.getMethod(Object.class, "hashCode"),
					"clusterScheduler", () -> null), Duration.ofHours(1));
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterSchedulingAutoConfiguration.class))
			.withBean(SchedulingConfigurer.class, () -> configurer)
			.withUserConfiguration(NoClusterTasks.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContainingAll("hashCode", "not a @Scheduled"));
	}

	@Test
	void warningsAreLoggedForUnawaitedAsyncOrReactiveJobsAndImpossibleCronDates(CapturedOutput output) {
		this.instances.start(Doubtful.class, "submarine.cluster.enabled=false");
		assertThat(output)
			.contains("Doubtful.async is asynchronous", "Doubtful.reactive is reactive",
					"Doubtful.never will never run")
			.doesNotContain("Doubtful.locked is", "Doubtful.awaited is");
	}

	@EnableScheduling
	static class Doubtful {

		@Async
		@Scheduled(fixedDelay = 1000, scheduler = "clusterScheduler")
		void async() {
		}

		@Async
		@ClusterLocked(name = "a")
		@Scheduled(fixedDelay = 1000, scheduler = "clusterScheduler")
		void locked() {
		}

		@Scheduled(fixedRate = 1000, scheduler = "clusterScheduler")
		Mono<Void> reactive() {
			return Mono.empty();
		}

		@Scheduled(fixedDelay = 1000, scheduler = "clusterScheduler")
		Mono<Void> awaited() {
			return Mono.empty();
		}

		@Scheduled(cron = "0 0 0 30 2 *", scheduler = "clusterScheduler")
		void never() {
		}

	}

	@EnableScheduling
	static class PartlyDisabled {

		@Scheduled(cron = "${morning:-}", scheduler = "clusterScheduler")
		@Scheduled(cron = "@yearly", scheduler = "clusterScheduler")
		void send() {
		}

	}

	static class Report {

		final List<String> locks = new CopyOnWriteArrayList<>();

		@Scheduled(fixedRateString = "1h", scheduler = "clusterScheduler")
		@Scheduled(cron = "@yearly", zone = "Asia/Tokyo", scheduler = "clusterScheduler")
		void send() {
			this.locks.add(ClusterLock.current().orElseThrow().key().replaceAll("_cluster/locks/jobs/|/!.*", ""));
			throw new IllegalStateException("no mail server");
		}

	}

	@EnableScheduling
	static class Reports {

		@Bean
		Report daily() {
			return new Report();
		}

		@Bean
		@Lazy
		Report lazy() {
			return new Report();
		}

	}

	static class HandledReports extends Reports {

		final List<Throwable> handled = new CopyOnWriteArrayList<>();

		@Bean
		ThreadPoolTaskSchedulerCustomizer errorHandler() {
			return (scheduler) -> scheduler.setErrorHandler(this.handled::add);
		}

	}

	@EnableScheduling
	static class Nightly implements SchedulingConfigurer {

		final AtomicInteger runs = new AtomicInteger();

		private final ThreadPoolTaskScheduler scheduler;

		Nightly(ThreadPoolTaskScheduler scheduler, Environment environment) {
			this.scheduler = scheduler;
			Instant now = OffsetDateTime.parse(environment.getRequiredProperty("now")).toInstant();
			scheduler.setClock(Clock.fixed(now, ZoneOffset.UTC));
		}

		/**
		 * Sets the scheduler explicitly, because Spring's default scheduler lookup does
		 * not expose the clock of the scheduler bean.
		 */
		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			registrar.setTaskScheduler(this.scheduler);
		}

		@Scheduled(cron = "0 30 2 * * *", zone = "Europe/Berlin", scheduler = "clusterScheduler")
		void run() {
			this.runs.incrementAndGet();
		}

	}

	@EnableScheduling
	static class Refreshed {

		@Bean
		@Scope("prototype")
		Report report() {
			return new Report();
		}

	}

	@AutoConfiguration(after = ClusterSchedulingAutoConfiguration.class)
	static class Later {

		@Bean
		SimpleAsyncTaskScheduler companyScheduler() {
			return new SimpleAsyncTaskScheduler();
		}

		@Bean
		SchedulingConfigurer companyConfigurer(SimpleAsyncTaskScheduler scheduler) {
			return (registrar) -> registrar.setTaskScheduler(scheduler);
		}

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

		/** Maps each kind of task to the name of the thread that last ran it. */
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

		volatile ClusterLock lockOfTheJob;

		LongRun(ClusterLocks locks) {
			this.locks = locks;
		}

		@Scheduled(fixedDelay = 20, scheduler = "clusterScheduler")
		void run() {
			this.lockOfTheJob = ClusterLock.current().orElseThrow();
			try (ClusterLock lock = this.locks.acquire("of-the-run")) {
				this.begun.incrementAndGet();
				this.finish.join();
				this.heldAtTheEnd = lock.isHeld();
			}
		}

	}

}
