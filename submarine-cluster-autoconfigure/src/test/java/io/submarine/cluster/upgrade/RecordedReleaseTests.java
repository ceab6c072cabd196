package io.submarine.cluster.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.testing.RecordedTables;
import io.submarine.cluster.upgrade.Shop.Order;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts the {@link Shop} on what {@link ReleaseRecorder} has recorded, and checks the
 * data through the public API. These tests start servers, but belong to the quick build,
 * because any change can make stored data unreadable.
 */
class RecordedReleaseTests {

	private static final Path RELEASE = Path.of("src/test/resources/releases/6c034e30");

	/** The cluster deletes even a session without a timeout after ten idle years. */
	private static final Instant END_OF_THE_LOGINS = Instant.parse("2037-01-08T15:00:00Z");

	private static final String OVERDUE_MAIL = "mail overdue attempt 1: jam";

	private static final List<String> STORED_MAILS = List.of("mail acme-5 attempt 1: in the snapshot",
			"mail acme-4 attempt 1: in the log", "mail acme-3 attempt 1: with a receipt");

	private static final List<String> MAILS_IN_THE_OUTBOX = List.of("mail acme-2 attempt 1: without a receipt",
			"mail acme-1 attempt 1: without a receipt");

	@TempDir
	Path directory;

	private String url;

	private ConfigurableApplicationContext context;

	private Cluster cluster;

	private ClusterTasks tasks;

	private Shop shop;

	@AfterEach
	void stop() {
		if (this.context != null) {
			this.context.close();
		}
	}

	@ParameterizedTest
	@EnumSource
	void allDataIsKeptAndEachOutboxRowIsDeliveredOnce(Deployment deployment) throws IOException {
		Path recorded = deployment.in(RELEASE);
		FileSystemUtils.copyRecursively(recorded.resolve("directory"), this.directory);
		createTables(deployment);
		RecordedTables.insert(recorded.resolve("tables.json"), new DriverManagerDataSource(this.url));

		start(deployment);
		awaitRelay();
		awaitMails("overdue", "paused");
		assertRuns(Stream.concat(STORED_MAILS.stream(), MAILS_IN_THE_OUTBOX.stream()).toList());
		assertThat(receivedEvents()).containsExactly("in the feed", "with a receipt 1", "with a receipt 2",
				"without a receipt 1", "without a receipt 2");
		assertData(recorded);
		assertLogins(recorded);

		// This start also reads what this build has written on top of the recorded data.
		stop();
		start(deployment);
		awaitMails("overdue", "paused");
		assertThat(receivedEvents()).isEmpty();
		assertThat(this.shop.runs).isEmpty();
		assertData(recorded);
		assertLogins(recorded);
		assertThatWorkContinues();
	}

	@ParameterizedTest
	@CsvSource({ "SERVER_LIST, DATABASE_WITH_ENVIRONMENT", "DATABASE_WITH_ENVIRONMENT, SERVER_LIST" })
	void backupIsRestoredInAnotherModeAndEnvironment(Deployment source, Deployment target) throws IOException {
		Path recorded = source.in(RELEASE);
		createTables(target);
		start(target, "submarine.cluster.restore-from=" + recorded.resolve("backup").toAbsolutePath());
		awaitMails("canceled-in-outbox", "overdue", "paused");
		assertRuns(STORED_MAILS);
		assertData(recorded);
		assertThat(Shop.describeLogins(this.context.getBean(ClusterSessionRepository.class))).isEmpty();
		assertThatWorkContinues();
	}

	/** Returns the URL of an empty database. */
	String createDatabase() {
		return "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
	}

	String platform() {
		return "h2";
	}

	/** Runs the release's own DDL, of which a server list uses only the outbox. */
	private void createTables(Deployment deployment) throws IOException {
		this.url = createDatabase();
		for (String statement : Files.readString(RELEASE.resolve("schema-%s.sql".formatted(platform())))
			.replaceAll("(?m)^--.*$", "")
			.split("(?m)^(?=CREATE )", -1)) {
			if (statement.contains(deployment.isDatabaseMode() ? "CREATE" : "submarine_outbox")) {
				jdbc().execute(statement.strip());
			}
		}
	}

	private JdbcTemplate jdbc() {
		return new JdbcTemplate(new DriverManagerDataSource(this.url));
	}

	private void start(Deployment deployment, String... properties) {
		this.context = Shop.start(deployment, this.directory, this.url, properties);
		this.cluster = this.context.getBean(Cluster.class);
		this.tasks = this.cluster.tasks();
		this.shop = this.context.getBean(Shop.class);
	}

	/**
	 * Waits until the outbox is empty. H2 has no such table while it adds the columns of
	 * this release, so the query waits until a recorded row has arrived.
	 */
	private void awaitRelay() {
		await().until(() -> this.shop.runs.containsAll(MAILS_IN_THE_OUTBOX));
		await().until(() -> jdbc().queryForList("SELECT kind FROM submarine_outbox", String.class), List::isEmpty);
	}

	/** Waits until only the given mails are still stored. */
	private void awaitMails(String... remaining) {
		await().untilAsserted(() -> {
			assertThat(this.tasks.list("mail")).extracting(TaskInfo::id).containsExactly(remaining);
			assertThat(task("mail", "overdue").history()).extracting(JobRun::outcome)
				.containsExactly(JobRun.Outcome.SUCCEEDED);
			assertThat(this.tasks.find("invoice", "done")).isEmpty();
		});
	}

	private void assertRuns(List<String> group) {
		assertThat(this.shop.runs).containsOnlyOnce(OVERDUE_MAIL)
			.filteredOn((run) -> !run.equals(OVERDUE_MAIL))
			.isEqualTo(group);
	}

	/** Returns all events that the cluster has stored since the listener's position. */
	private List<String> receivedEvents() {
		this.cluster.events().publish(new Order("last"));
		await().until(() -> this.shop.events.remove("last"));
		return this.shop.events;
	}

	private void assertData(Path recorded) throws IOException {
		assertThat(Shop.describe(this.cluster))
			.containsExactlyElementsOf(Files.readAllLines(recorded.resolve("data.txt")));
		assertThat(this.cluster.metadata().get("greeting", String.class)).contains("Grüß Gott");
		assertThat(this.tasks.findData("invoice", "later", Order.class)).contains(new Order("Käse"));
		assertThat(this.tasks.findData("invoice", "replaced", Order.class)).contains(new Order("newer than the row"));
		assertThat(task("invoice", "failed").state()).isEqualTo(TaskInfo.State.FAILED);
		assertThat(task("mail", "paused").state()).isEqualTo(TaskInfo.State.PAUSED);
	}

	private void assertLogins(Path recorded) throws IOException {
		if (Instant.now().isAfter(END_OF_THE_LOGINS)) {
			return;
		}
		ClusterSessionRepository sessions = this.context.getBean(ClusterSessionRepository.class);
		assertThat(Shop.describeLogins(sessions)).isEqualTo(Files.readAllLines(recorded.resolve("logins.txt")));
		for (String user : List.of("alice", "bob")) {
			assertThat(sessions.findByPrincipalName(user).keySet()).singleElement()
				.satisfies(
						(id) -> assertThat(Objects.requireNonNull(sessions.findById(id)).<Object>getAttribute("cart"))
							.isEqualTo(List.of("tea", "Käse")));
		}
	}

	private void assertThatWorkContinues() {
		assertThat(this.cluster.metadata().increment("orders")).isEqualTo(42);

		this.tasks.enqueue(Task.of("invoice", new Order("a duplicate of the ID")).id("later"));
		assertNextRun(() -> this.tasks.runNow("invoice", "later"), "invoice later attempt 1: Käse");
		assertNextRun(() -> this.tasks.retry("invoice", "failed"), "invoice failed attempt 2: milk");
		assertNextRun(() -> this.tasks.resume("mail", "paused"), "mail paused attempt 1: rice");
		this.tasks.retry("report", "retrying");
		assertNextRun(() -> this.tasks.resume("report", "retrying"), "report retrying attempt 2: honey");

		long recordedToken = billingRuns().getFirst().token();
		assertNextRun(() -> this.cluster.jobs().runNow("billing"), "billing");
		assertThat(billingRuns()).hasSize(3);
		assertThat(billingRuns().getFirst().token()).isGreaterThan(recordedToken);

		Instant resumed = Instant.now();
		this.tasks.resume("report", "nightly");
		await().untilAsserted(() -> assertThat(task("report", "nightly").nextRun()).isAfter(resumed)
			.satisfies((next) -> assertThat(LocalTime.ofInstant(next, ZoneId.of("Europe/Berlin")))
				.isEqualTo(LocalTime.of(3, 0))));
	}

	private void assertNextRun(Runnable cause, String run) {
		this.shop.runs.clear();
		cause.run();
		await().untilAsserted(() -> assertThat(this.shop.runs).containsExactly(run));
	}

	private List<JobRun> billingRuns() {
		return this.cluster.jobs().find("billing").orElseThrow().history();
	}

	private TaskInfo task(String type, String id) {
		return this.tasks.find(type, id).orElseThrow();
	}

}
