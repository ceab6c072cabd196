package io.submarine.cluster.upgrade;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobOptions;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.TaskInfo;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.web.MockServletContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.session.Session;
import org.springframework.util.ClassUtils;

/**
 * The application that an earlier release and this build run on the same data. The
 * recorded data refers to the names of its jobs, task types, event, listener, cache and
 * transaction manager, so these names must not change.
 */
@EnableScheduling
final class Shop {

	/** The profile in which the handler for mails is missing, so that mails wait. */
	static final String RECORDING = "recording";

	static final int CENTURY_DAYS = 36_500;

	/** The runs of all jobs and tasks on this instance, in the order of their starts. */
	final List<String> runs = new CopyOnWriteArrayList<>();

	/** The events and gaps that this instance has received. */
	final List<String> events = new CopyOnWriteArrayList<>();

	volatile boolean failing;

	/**
	 * Starts an instance.
	 * @param directory the value of {@code submarine.cluster.data-dir}
	 * @param url the URL of the application's database
	 */
	static ConfigurableApplicationContext start(Deployment deployment, Path directory, String url,
			String... properties) {
		AnnotationConfigServletWebApplicationContext context = new AnnotationConfigServletWebApplicationContext();
		context.setServletContext(new MockServletContext());
		TestPropertyValues.of(deployment.properties())
			.and("spring.application.name=shop", "url=" + url, "submarine.cluster.data-dir=" + directory,
					"submarine.cluster.caches=prices", "submarine.cluster.member.host=127.0.0.1",
					"submarine.cluster.operation-timeout=30s")
			.and(properties)
			.applyTo(context);
		if (context.getEnvironment().containsProperty(RECORDING)) {
			context.getEnvironment().addActiveProfile(RECORDING);
		}
		context.register(Shop.class);
		context.register(Configurations.getClasses(AutoConfigurations.of(autoConfigurations())));
		context.refresh();
		return context;
	}

	private static Class<?>[] autoConfigurations() {
		Stream<Class<?>> library = ImportCandidates.load(AutoConfiguration.class, null)
			.getCandidates()
			.stream()
			.filter((name) -> name.startsWith("io.submarine.")
					&& !name.matches(".*\\.(actuate|cloud|localstate|ratelimit|security|stomp)\\..*"))
			.map((name) -> ClassUtils.resolveClassName(name, null));
		return Stream.concat(library, Stream.of(SessionAutoConfiguration.class)).toArray(Class<?>[]::new);
	}

	/**
	 * Describes the data that stays the same while the application runs, whatever the
	 * date is. Only the public API is used.
	 */
	static List<String> describe(Cluster cluster) {
		List<String> lines = new ArrayList<>();
		cluster.metadata()
			.list("", byte[].class)
			.entries()
			.forEach((entry) -> lines.add("entry %s version %s created %s modified %s: %s".formatted(entry.key(),
					entry.version(), entry.createRevision(), entry.modRevision(),
					new String(entry.value(), StandardCharsets.UTF_8))));
		for (JobInfo job : cluster.jobs().list()) {
			lines.add("job %s paused %s next %s".formatted(job.name(), job.paused(),
					job.paused() ? null : day(job.nextRun())));
			lines.addAll(describe(job.history(), job.lastFailure()));
		}
		for (String type : List.of("invoice", "report")) {
			for (TaskInfo task : cluster.tasks().list(type)) {
				lines.add("task %s %s group %s state %s paused %s schedule %s next %s: %s".formatted(task.type(),
						task.id(), task.group(), task.state(), task.paused(), task.schedule(),
						task.paused() ? null : day(task.nextRun()),
						cluster.tasks().findData(type, task.id(), Order.class).orElse(null)));
				lines.addAll(describe(task.history(), task.lastFailure()));
			}
		}
		return lines;
	}

	/** A restart shifts due times slightly, because they are kept in the log's time. */
	private static @Nullable LocalDate day(@Nullable Instant due) {
		return (due != null) ? LocalDate.ofInstant(due, ZoneOffset.UTC) : null;
	}

	private static List<String> describe(List<JobRun> history, @Nullable JobRun lastFailure) {
		return Stream
			.concat(history.stream().map((run) -> "  run " + describe(run)),
					Stream.ofNullable(lastFailure).map((run) -> "  last failure " + describe(run)))
			.toList();
	}

	private static String describe(JobRun run) {
		return "planned %s started %s ended %s on %s token %s manual %s attempt %s: %s %s %s".formatted(run.planned(),
				run.started(), run.ended(), run.instance(), run.token(), run.manual(), run.attempt(), run.outcome(),
				run.failure(), run.message());
	}

	static List<String> describeLogins(ClusterSessionRepository sessions) {
		List<String> lines = new ArrayList<>();
		for (String user : List.of("alice", "bob")) {
			for (Session session : sessions.findByPrincipalName(user).values()) {
				lines.add("login %s of %s created %s".formatted(session.getId(), user, session.getCreationTime()));
				new TreeSet<>(session.getAttributeNames())
					.forEach((name) -> lines.add("  %s: %s".formatted(name, session.getAttribute(name))));
			}
		}
		return lines;
	}

	@Scheduled(fixedDelay = CENTURY_DAYS, timeUnit = TimeUnit.DAYS, scheduler = "clusterScheduler")
	@JobOptions(name = "cleanup")
	void cleanUp() {
		run("cleanup");
	}

	@Scheduled(cron = "0 0 2 * * *", zone = "UTC", scheduler = "clusterScheduler")
	@JobOptions(name = "billing")
	void bill() {
		run("billing");
	}

	@TaskHandler(value = "invoice", maxRetries = 0)
	void invoice(Order order, TaskContext task) {
		run("invoice", order, task);
	}

	@TaskHandler(value = "report", maxRetries = 1, backOff = "1h")
	void report(Order order, TaskContext task) {
		run("report", order, task);
	}

	private void run(String type, Order order, TaskContext task) {
		run("%s %s attempt %s: %s".formatted(type, task.id(), task.attempt(), order.item()));
	}

	private void run(String description) {
		this.runs.add(description);
		if (this.failing) {
			throw new IllegalStateException("The printer is offline");
		}
	}

	@ClusterEventListener(id = "orders")
	void onOrder(Order order) {
		this.events.add(order.item());
	}

	@ClusterEventListener
	void onGap(FeedGap gap) {
		this.events.add(gap.toString());
	}

	@Bean
	@Profile("!" + RECORDING)
	Mailer mailer() {
		return new Mailer();
	}

	@Bean
	HikariDataSource dataSource(Environment environment) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(environment.getProperty("url"));
		pool.setMaximumPoolSize(4);
		return pool;
	}

	@Bean
	JdbcTransactionManager transactionManager(DataSource dataSource) {
		return new JdbcTransactionManager(dataSource);
	}

	@Bean
	CacheManager cacheManager() {
		return new ConcurrentMapCacheManager("prices");
	}

	/** The data of all tasks and events. */
	@ClusterEventType("order")
	record Order(String item) {
	}

	final class Mailer {

		@TaskHandler(value = "mail", maxPerGroup = 1)
		void mail(Order order, TaskContext task) {
			run("mail", order, task);
		}

	}

}
