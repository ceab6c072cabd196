package io.submarine.cluster.upgrade;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventListenerRegistry;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.RecordedTables;
import io.submarine.cluster.upgrade.Shop.Order;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.FileSystemUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Records what the checked-out code stores, for {@link RecordedReleaseTests}. No build
 * runs this class unless it is selected by name. The README of the recordings has the
 * command.
 */
@Tag("server")
class ReleaseRecorder {

	private static final Path TARGET = Path.of("target/release");

	private static final String SCHEMAS = "io/submarine/cluster/jdbc/";

	private static PostgresServer postgres;

	private final String url = postgres.createDatabase();

	private final DriverManagerDataSource database = new DriverManagerDataSource(this.url);

	@TempDir
	Path directory;

	private ConfigurableApplicationContext context;

	private Cluster cluster;

	private ClusterTasks tasks;

	private Shop shop;

	@BeforeAll
	static void startDatabaseAndCopySchemas() throws IOException {
		// The recorded limits follow from the heap, and must fit into every test JVM.
		assertThat(Runtime.getRuntime().maxMemory()).as("the maximum heap").isLessThanOrEqualTo(256L << 20);
		FileSystemUtils.deleteRecursively(TARGET);
		Files.createDirectories(TARGET);
		for (String schema : List.of("schema-h2.sql", "schema-mysql.sql", "schema-postgresql.sql")) {
			Files.write(TARGET.resolve(schema), new ClassPathResource(SCHEMAS + schema).getContentAsByteArray());
		}
		postgres = PostgresServer.start();
	}

	@AfterAll
	static void stopDatabase() {
		postgres.close();
	}

	@ParameterizedTest
	@EnumSource
	void record(Deployment deployment) throws Exception {
		Path target = Files.createDirectory(deployment.in(TARGET));
		new ResourceDatabasePopulator(new ClassPathResource(SCHEMAS + "schema-postgresql.sql")).execute(this.database);
		try (ConfigurableApplicationContext started = Shop.start(deployment, this.directory, this.url,
				Shop.RECORDING + "=true")) {
			this.context = started;
			this.cluster = started.getBean(Cluster.class);
			this.tasks = this.cluster.tasks();
			this.shop = started.getBean(Shop.class);
			storeEntriesAndLogins();
			runJobs();
			storeTasks();
			this.cluster.server().orElseThrow().takeSnapshot().join();
			changeEachKindOfData();
			// The single instance has receipts whose rows are already deleted.
			relayOutboxRows(deployment != Deployment.SINGLE_INSTANCE);
			describe(target);
			List<Map<String, Object>> outbox = outboxAfterACrashedCommit();
			// Without the stop, the files and the tables are those that a kill leaves.
			if (deployment != Deployment.SERVER_LIST && deployment != Deployment.DATABASE) {
				this.context.close();
			}
			copyDirectory(target.resolve("directory"));
			copyTables(deployment, outbox, target.resolve("tables.json"));
		}
	}

	private void storeEntriesAndLogins() {
		this.cluster.metadata().put("greeting", "Hello");
		this.cluster.metadata().put("deleted", "gone");
		this.cluster.metadata().put("order", new Order("tea"));
		this.cluster.metadata().increment("orders", 40);
		logIn("alice");
	}

	private void logIn(String user) {
		ClusterSessionRepository sessions = this.context.getBean(ClusterSessionRepository.class);
		Session session = sessions.createSession();
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
		session.setAttribute("cart", new ArrayList<>(List.of("tea", "Käse")));
		session.setMaxInactiveInterval(Duration.ofSeconds(-1));
		sessions.save(session);
	}

	private void runJobs() {
		awaitJob("cleanup", Outcome.SUCCEEDED);
		this.cluster.jobs().pause("billing");
		this.cluster.jobs().runNow("billing");
		awaitJob("billing", Outcome.SUCCEEDED);
		this.shop.failing = true;
		this.cluster.jobs().runNow("cleanup");
		awaitJob("cleanup", Outcome.FAILED, Outcome.SUCCEEDED);
		this.shop.failing = false;
	}

	private void storeTasks() {
		JobSchedule rarely = JobSchedule.fixedDelay(Duration.ofDays(Shop.CENTURY_DAYS));
		this.tasks.put(task("report", "rare", "cocoa").every(rarely));
		awaitTask("report", "rare", Outcome.SUCCEEDED);
		this.tasks.put(task("report", "nightly", "sugar").group("acme")
			.every(JobSchedule.cron("0 0 3 * * *", ZoneId.of("Europe/Berlin"))));
		this.tasks.pause("report", "nightly");
		this.tasks.runNow("report", "nightly");
		awaitTask("report", "nightly", Outcome.SUCCEEDED);

		this.shop.failing = true;
		this.tasks.enqueue(task("invoice", "failed", "milk").group("acme"));
		awaitTask("invoice", "failed", Outcome.FAILED);
		this.tasks.enqueue(task("report", "retrying", "honey"));
		awaitTask("report", "retrying", Outcome.FAILED);
		this.tasks.pause("report", "retrying");
		this.shop.failing = false;

		this.tasks.enqueue(later(task("invoice", "later", "Käse")));
		this.tasks.enqueue(later(task("invoice", "canceled", "salt")));
		this.tasks.enqueue(later(task("mail", "canceled-in-outbox", "salt")));
		this.tasks.enqueue(task("mail", "paused", "rice"));
		this.tasks.pause("mail", "paused");
		this.tasks.enqueue(task("mail", "overdue", "jam").every(rarely));
		// The IDs of the group descend, so that their order cannot hide a lost position.
		this.tasks.enqueue(task("mail", "acme-5", "in the snapshot").group("acme"));
	}

	private void changeEachKindOfData() {
		this.cluster.metadata().put("greeting", "Grüß Gott");
		this.cluster.metadata().delete("deleted");
		this.cluster.metadata().increment("orders");
		logIn("bob");
		this.cluster.jobs().runNow("billing");
		awaitJob("billing", Outcome.SUCCEEDED, Outcome.SUCCEEDED);
		this.tasks.cancel("invoice", "canceled");
		this.tasks.enqueue(task("mail", "acme-4", "in the log").group("acme"));
		this.cluster.events().publish(new Order("handled"));
		await().until(() -> this.shop.events.contains("handled"));
		this.context.getBean(ClusterEventListenerRegistry.class).get("orders").stop();
		this.cluster.events().publish(new Order("in the feed"));
	}

	/** Sends rows to the cluster, which stores their receipts. */
	private void relayOutboxRows(boolean keepRows) {
		if (keepRows) {
			new JdbcTemplate(this.database)
				.execute("CREATE RULE keep AS ON DELETE TO submarine_outbox DO INSTEAD NOTHING");
		}
		transactions().executeWithoutResult((_) -> {
			this.cluster.events().publish(new Order("with a receipt 1"));
			this.cluster.events().publish(new Order("with a receipt 2"));
			this.tasks.enqueue(task("mail", "acme-3", "with a receipt").group("acme"));
			this.tasks.enqueue(task("invoice", "done", "with a receipt"));
			this.tasks.put(later(task("invoice", "replaced", "with a receipt")));
		});
		// These two tasks reveal a second delivery, which a waiting task would absorb.
		await().until(() -> this.shop.runs.contains("invoice done attempt 1: with a receipt")
				&& this.tasks.find("invoice", "done").isEmpty());
		this.tasks.put(later(task("invoice", "replaced", "newer than the row")));
	}

	private void describe(Path target) throws IOException {
		Files.write(target.resolve("data.txt"), Shop.describe(this.cluster));
		Files.write(target.resolve("logins.txt"),
				Shop.describeLogins(this.context.getBean(ClusterSessionRepository.class)));
		try (OutputStream out = Files.newOutputStream(target.resolve("backup"))) {
			this.cluster.server().orElseThrow().backup(out);
		}
	}

	/**
	 * Returns the outbox as it would be if the instance crashed directly after a commit.
	 * The transaction is really rolled back, so that no relay can see its rows.
	 */
	private List<Map<String, Object>> outboxAfterACrashedCommit() {
		TransactionTemplate transactions = transactions();
		return transactions.execute((status) -> {
			status.setRollbackOnly();
			this.cluster.events().publish(new Order("without a receipt 1"));
			this.cluster.events().publish(new Order("without a receipt 2"));
			this.tasks.enqueue(task("mail", "acme-2", "without a receipt").group("acme"));
			this.tasks.put(task("mail", "acme-1", "without a receipt").group("acme"));
			this.tasks.cancel("mail", "canceled-in-outbox");
			this.tasks.enqueue(later(task("invoice", "later", "a duplicate of the ID")));
			Objects.requireNonNull(this.context.getBean(CacheManager.class).getCache("prices")).evict("tea");
			// The tests let the database number the rows again, which advances its
			// sequence.
			return new JdbcTemplate(this.context.getBean(DataSource.class))
				.queryForList("SELECT id, name, kind, content FROM submarine_outbox ORDER BY seq");
		});
	}

	private void copyDirectory(Path target) throws IOException {
		try (Stream<Path> files = Files.walk(this.directory)) {
			for (Path file : files.filter(Files::isRegularFile).toList()) {
				if (!file.toString().endsWith("lock")) {
					Path copy = target.resolve(this.directory.relativize(file));
					Files.createDirectories(Objects.requireNonNull(copy.getParent()));
					Files.copy(file, copy);
				}
			}
		}
	}

	private void copyTables(Deployment deployment, List<Map<String, Object>> outbox, Path file) throws IOException {
		Map<String, List<Map<String, Object>>> tables = new LinkedHashMap<>();
		if (deployment.isDatabaseMode()) {
			for (String table : List.of("submarine_head", "submarine_log", "submarine_snapshot")) {
				tables.put(table, new JdbcTemplate(this.database).queryForList("SELECT * FROM " + table));
			}
		}
		tables.put("submarine_outbox", outbox);
		RecordedTables.write(tables, file);
	}

	private TransactionTemplate transactions() {
		return new TransactionTemplate(this.context.getBean(JdbcTransactionManager.class));
	}

	private static Task task(String type, String id, String item) {
		return Task.of(type, new Order(item)).id(id);
	}

	private static Task later(Task task) {
		return task.at(Instant.parse("2100-01-01T12:00:00Z"));
	}

	private void awaitJob(String name, Outcome... outcomes) {
		awaitHistory(() -> this.cluster.jobs().find(name).stream().flatMap((job) -> job.history().stream()), outcomes);
	}

	private void awaitTask(String type, String id, Outcome... outcomes) {
		awaitHistory(() -> this.tasks.find(type, id).stream().flatMap((task) -> task.history().stream()), outcomes);
	}

	private static void awaitHistory(Callable<Stream<JobRun>> history, Outcome... outcomes) {
		await().untilAsserted(() -> assertThat(history.call().map(JobRun::outcome)).containsExactly(outcomes));
	}

}
