package io.submarine.cluster.internal.integration.outbox;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.ClusterWorkflows;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.task.WorkflowInfo;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("server")
@InBothModes
class OutboxTasksTests {

	@RegisterExtension
	final Instances instances = new Instances(OutboxAutoConfiguration.class);

	private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

	private ConfigurableApplicationContext start() {
		return this.instances.start(OutboxTests.Application.class, "url=" + this.url);
	}

	private static TransactionTemplate transactions(ConfigurableApplicationContext context) {
		return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
	}

	@Test
	void changesOfTasksTakeEffectOnlyIfTheTransactionCommits() {
		ConfigurableApplicationContext context = start();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		byte[] largest = new byte[1 << 20];
		tasks.enqueue(Task.of("mail", "x").id("old"));
		for (boolean rollback : List.of(true, false)) {
			transactions(context).executeWithoutResult((status) -> {
				tasks.enqueue(Task.of("mail", largest).id("large-" + rollback));
				tasks.put(Task.of("mail", largest).id("put-" + rollback));
				tasks.cancel("mail", "old");
				assertThat(tasks.list("mail")).extracting(TaskInfo::id).containsExactly("old");
				if (rollback) {
					status.setRollbackOnly();
				}
			});
		}
		assertThat(tasks.findData("mail", "large-false", byte[].class).orElseThrow()).hasSameSizeAs(largest);
		assertThat(Stream.of("old", "large-true", "put-true", "put-false")
			.filter((id) -> tasks.find("mail", id).isPresent())).containsExactly("put-false");
	}

	/** Starts an instance that makes no periodic sweeps. */
	private ConfigurableApplicationContext startWithoutSweeps() {
		ConfigurableApplicationContext context = start();
		context.getBean(OutboxRegistrar.class).stop();
		return context;
	}

	/** Commits like a process that crashes before its callbacks run. */
	private static void commitAndCrash(ConfigurableApplicationContext context, Runnable work) {
		transactions(context).executeWithoutResult((status) -> {
			work.run();
			new JdbcTemplate(context.getBean(DataSource.class)).execute("COMMIT");
			status.setRollbackOnly();
		});
	}

	@Test
	void anotherInstanceRelaysTheTaskOfAWriterThatCrashedAfterTheCommit() {
		ConfigurableApplicationContext writer = startWithoutSweeps();
		ClusterTasks tasks = writer.getBean(ClusterTasks.class);
		commitAndCrash(writer, () -> tasks.enqueue(Task.of("mail", "x").id("1")));
		assertThat(OutboxTests.rows(this.url)).isOne();
		start();
		await().until(() -> OutboxTests.rows(this.url) == 0);
		assertThat(tasks.findData("mail", "1", String.class)).contains("x");
	}

	@Test
	void everyCallThatNamesATaskOrGroupFollowsItsCommittedRows() {
		ConfigurableApplicationContext context = startWithoutSweeps();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		Task old = Task.of("mail", "old");
		Task later = Task.of("mail", "later");
		commitAndCrash(context, () -> {
			Stream.of("found", "canceled", "put", "enqueued", "atomic", "paused")
				.forEach((id) -> tasks.put(old.id(id)));
			tasks.put(old.id("first").group("acme"));
			tasks.put(Task.of("invoice", "old").id("listed"));
		});
		assertThat(tasks.find("mail", "found")).isPresent();
		tasks.cancel("mail", "canceled");
		tasks.put(later.id("put"));
		tasks.enqueue(later.id("enqueued"));
		context.getBean(Cluster.class).metadata().commit(Transaction.create().thenEnqueue(later.id("atomic")));
		tasks.pause("mail", "paused");
		tasks.enqueue(later.group("acme"));

		await().until(() -> OutboxTests.rows(this.url) == 1);
		assertThat(Stream.of("canceled", "put", "enqueued", "atomic")
			.map((id) -> tasks.findData("mail", id, String.class).orElse("none")))
			.containsExactly("none", "later", "old", "old");
		await().until(() -> tasks.list("invoice").size() == 1);
	}

	@Test
	void callsThatReachATaskOfAWorkflowFollowTheRowOfThatWorkflow() {
		ConfigurableApplicationContext context = startWithoutSweeps();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		ClusterWorkflows workflows = context.getBean(ClusterWorkflows.class);
		Workflow workflow = Workflow.of(Task.of("mail", "x").id("a"));
		commitAndCrash(context,
				() -> Stream.of("found", "can/celed", "listed").map(workflow::id).forEach(workflows::start));
		assertThat(tasks.find("mail", "found/a")).isPresent();
		tasks.cancel("mail", "can/celed/a");
		await().untilAsserted(
				() -> assertThat(tasks.list("mail")).extracting(TaskInfo::id).containsExactly("found/a", "listed/a"));
	}

	@Test
	void committedCancelOfAWorkflowsTaskKeepsItsOrderWithTheStartsOfThatWorkflow() {
		ConfigurableApplicationContext context = startWithoutSweeps();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		ClusterWorkflows workflows = context.getBean(ClusterWorkflows.class);
		Workflow workflow = Workflow.of(Task.of("mail", "x").id("a"));
		commitAndCrash(context, () -> {
			tasks.cancel("mail", "later/a");
			Stream.of("can/celed", "other").map(workflow::id).forEach(workflows::start);
		});
		transactions(context).executeWithoutResult((status) -> {
			tasks.cancel("mail", "can/celed/a");
			tasks.cancel("mail", "other/b");
		});
		workflows.start(workflow.id("later"));

		assertThat(workflows.find("can/celed").orElseThrow().state()).isEqualTo(WorkflowInfo.State.CANCELED);
		assertThat(tasks.find("mail", "later/a")).isPresent();
		assertThat(tasks.find("mail", "other/a")).isPresent();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void cancelReachesEveryTaskWithItsTypeAndId(boolean inTransaction) {
		ConfigurableApplicationContext context = start();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		ClusterWorkflows workflows = context.getBean(ClusterWorkflows.class);
		Task mail = Task.of("mail", "x");
		tasks.enqueue(mail.id("a/b/c"));
		workflows.start(Workflow.of(mail.id("b/c")).id("a"));
		workflows.start(Workflow.of(mail.id("c")).id("a/b"));
		TransactionTemplate transactions = transactions(context);
		transactions.setPropagationBehavior(
				inTransaction ? TransactionDefinition.PROPAGATION_REQUIRED : TransactionDefinition.PROPAGATION_NEVER);
		transactions.executeWithoutResult((status) -> tasks.cancel("mail", "a/b/c"));

		assertThat(tasks.find("mail", "a/b/c")).isEmpty();
		assertThat(Stream.of("a", "a/b").map((id) -> workflows.find(id).orElseThrow().state()))
			.containsOnly(WorkflowInfo.State.CANCELED);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void controlOfATaskFollowsTheStartOfItsWorkflowInTheSameTransaction(boolean readOnly) {
		ConfigurableApplicationContext context = start();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		Task mail = Task.of("mail", "x");
		tasks.enqueue(mail.id("order/unrelated"));
		TransactionTemplate transactions = transactions(context);
		transactions.setReadOnly(readOnly);
		transactions.executeWithoutResult((status) -> {
			context.getBean(ClusterWorkflows.class).start(Workflow.of(mail.id("a")).then(mail.id("b")).id("order"));
			Stream.of("order/a", "order/b", "order/unrelated").forEach((id) -> tasks.pause("mail", id));
			tasks.resume("mail", "order/a");
			assertThat(tasks.find("mail", "order/unrelated").orElseThrow().state()).isEqualTo(TaskInfo.State.PAUSED);
		});

		assertThat(Stream.of("order/a", "order/b").map((id) -> tasks.find("mail", id).orElseThrow().state()))
			.containsExactly(TaskInfo.State.WAITING, TaskInfo.State.PAUSED);
	}

	@Test
	void controlOfATaskWaitsWithItsWorkflowForTheQuota() {
		ConfigurableApplicationContext context = this.instances.start(OutboxTests.Application.class, "url=" + this.url,
				"submarine.cluster.tasks.max-size=1MB");
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		ClusterWorkflows workflows = context.getBean(ClusterWorkflows.class);
		Workflow large = Workflow.of(Task.of("mail", new byte[900_000]).id("a"));
		workflows.start(large.id("first"));
		transactions(context).executeWithoutResult((status) -> {
			workflows.start(large.id("second"));
			tasks.pause("mail", "second/a");
		});
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> workflows.find("second"));
		workflows.delete("first");

		await().until(() -> OutboxTests.rows(this.url) == 0);
		assertThat(tasks.find("mail", "second/a").orElseThrow().state()).isEqualTo(TaskInfo.State.PAUSED);
	}

	@Test
	void workflowThatWaitsForTheQuotaDoesNotRefuseOneOfASmallType() {
		ConfigurableApplicationContext context = this.instances.start(OutboxTests.Application.class, "url=" + this.url,
				"submarine.cluster.tasks.max-size=1MB");
		ClusterWorkflows workflows = context.getBean(ClusterWorkflows.class);
		TransactionTemplate transactions = transactions(context);
		Workflow large = Workflow.of(Task.of("mail", new byte[900_000]));
		workflows.start(large);
		transactions.executeWithoutResult((status) -> workflows.start(large.id("waiting")));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> workflows.find("waiting"));
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> transactions.executeWithoutResult((status) -> workflows.start(large)));
		String small = transactions.execute((status) -> workflows.start(Workflow.of(Task.of("invoice", "x"))));
		assertThat(workflows.find(small)).isPresent();
	}

	@Test
	void callThatCannotQueryTheOutboxFailsWithoutAnEffect() {
		ConfigurableApplicationContext context = this.instances.start(OutboxTests.Application.class, "url=" + this.url,
				"submarine.cluster.operation-timeout=5s");
		context.getBean(OutboxRegistrar.class).stop();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		commitAndCrash(context, () -> tasks.put(Task.of("mail", "old").id("1")));
		JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
		jdbc.execute("ALTER TABLE submarine_outbox ALTER COLUMN content RENAME TO damaged");
		Task later = Task.of("mail", "later").id("1");

		Executor thread = Thread::startVirtualThread;
		List<CompletableFuture<?>> writes = List.of(CompletableFuture.runAsync(() -> tasks.put(later), thread),
				context.getBean(Cluster.class).metadata().async().commit(Transaction.create().thenEnqueue(later)));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> tasks.find("mail", "1"))
			.withMessageContainingAll("task '1'", "submarine_outbox", "CONTENT");
		writes.forEach((write) -> assertThatException().isThrownBy(write::join)
			.withCauseInstanceOf(NotAppliedException.class));
		String generated = tasks.enqueue(Task.of("mail", "unnamed"));

		jdbc.execute("ALTER TABLE submarine_outbox ALTER COLUMN damaged RENAME TO content");
		assertThat(tasks.findData("mail", "1", String.class)).contains("old");
		assertThat(tasks.find("mail", generated)).isPresent();
	}

	@Test
	void controlWaitsForTheCommitOnlyIfTheTransactionHasChangedItsTask() {
		ConfigurableApplicationContext context = start();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		tasks.enqueue(Task.of("mail", "x").id("old"));
		transactions(context).executeWithoutResult((status) -> {
			tasks.enqueue(Task.of("mail", "x").id("new"));
			tasks.pause("mail", "new");
			tasks.pause("mail", "old");
			assertThat(tasks.find("mail", "old").orElseThrow().state()).isEqualTo(TaskInfo.State.PAUSED);
		});
		assertThat(tasks.find("mail", "new").orElseThrow().state()).isEqualTo(TaskInfo.State.PAUSED);
	}

	@Test
	void readOnlyTransactionChangesTasksOnlyIfItCommits() {
		ConfigurableApplicationContext context = start();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		TransactionTemplate readOnly = transactions(context);
		readOnly.setReadOnly(true);
		for (String id : List.of("rolled back", "committed")) {
			readOnly.executeWithoutResult((status) -> {
				tasks.enqueue(Task.of("mail", "x").id(id));
				tasks.pause("mail", id);
				if (id.equals("rolled back")) {
					status.setRollbackOnly();
				}
			});
		}
		assertThat(tasks.list("mail")).singleElement()
			.returns("committed", TaskInfo::id)
			.returns(TaskInfo.State.PAUSED, TaskInfo::state);
	}

	@Test
	void methodThatRejoinsTheOuterOfTwoManagersFollowsThatManager() {
		ConfigurableApplicationContext context = this.instances.start(TwoDatabases.class, "url=" + this.url);
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		Scopes scopes = context.getBean(Scopes.class);
		for (boolean outerCommits : List.of(true, false)) {
			scopes.first(() -> {
				scopes.second(() -> {
					scopes.first(() -> tasks.enqueue(Task.of("mail", "x").id("first " + outerCommits)));
					tasks.enqueue(Task.of("mail", "x").id("second " + !outerCommits));
					commitIf(!outerCommits);
				});
				new TransactionTemplate(context.getBean("second", PlatformTransactionManager.class))
					.executeWithoutResult(
							(status) -> tasks.enqueue(Task.of("mail", "x").id("template " + outerCommits)));
				commitIf(outerCommits);
			});
		}
		assertThat(Stream.of("first", "second", "template")
			.flatMap((name) -> Stream.of(name + " true", name + " false"))
			.filter((id) -> tasks.find("mail", id).isPresent()))
			.containsExactly("first true", "second true", "template true", "template false");
	}

	private static void commitIf(boolean commits) {
		if (!commits) {
			TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
		}
	}

	@Test
	void bulkTransactionIsSweptWithoutWaitingForThePeriodicSweep() {
		ConfigurableApplicationContext context = startWithoutSweeps();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		transactions(context).executeWithoutResult(
				(status) -> IntStream.range(0, 1_000).forEach((i) -> tasks.enqueue(Task.of("mail", i))));
		await().until(() -> OutboxTests.rows(this.url) == 0);
		assertThat(tasks.list("mail")).hasSize(1_000);
	}

	@Test
	void fullQuotaRefusesFurtherTasksButDoesNotHoldUpACancellation() {
		ConfigurableApplicationContext context = this.instances.start(OutboxTests.Application.class, "url=" + this.url,
				"submarine.cluster.tasks.max-size=1MB");
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		TransactionTemplate transactions = transactions(context);
		// Four such tasks exceed the quota by less than the tenth that rows may add.
		Task task = Task.of("mail", new byte[280_000]);
		List.of("1", "2", "3").forEach((id) -> tasks.enqueue(task.id(id)));
		transactions.executeWithoutResult((status) -> tasks.enqueue(task.id("4")));
		await().untilAsserted(() -> assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> transactions.executeWithoutResult((status) -> {
				status.setRollbackOnly();
				tasks.enqueue(task.id("5"));
			}))
			.matches((ex) -> ex.reason() == Reason.STORE_FULL));
		transactions.executeWithoutResult((status) -> List.of("1", "2").forEach((id) -> tasks.cancel("mail", id)));
		await().until(() -> tasks.list("mail").size() == 2);
		transactions.executeWithoutResult((status) -> tasks.enqueue(task.id("6")));
		await().untilAsserted(
				() -> assertThat(tasks.list("mail")).extracting(TaskInfo::id).containsExactly("3", "4", "6"));
	}

	@Test
	void taskOfAnAfterCommitCallbackIsStoredDirectly() {
		ConfigurableApplicationContext context = start();
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		transactions(context).executeWithoutResult(
				(status) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
					@Override
					public void afterCommit() {
						tasks.enqueue(Task.of("mail", "x").id("1"));
					}
				}));
		assertThat(tasks.findData("mail", "1", String.class)).contains("x");
	}

	@Test
	void taskInATransactionWithoutAnOutboxIsRejected() {
		ConfigurableApplicationContext context = start();
		PlatformTransactionManager notABean = new JdbcTransactionManager(context.getBean(DataSource.class));
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> new TransactionTemplate(notABean)
				.executeWithoutResult((status) -> context.getBean(ClusterTasks.class).enqueue(Task.of("mail", "x"))))
			.withMessageContaining("submarine_outbox");
	}

	@EnableTransactionManagement
	@Import(Scopes.class)
	static class TwoDatabases {

		@Bean
		JdbcTransactionManager first(Environment environment) {
			return new JdbcTransactionManager(new DriverManagerDataSource(environment.getRequiredProperty("url")));
		}

		@Bean
		JdbcTransactionManager second(Environment environment) {
			return new JdbcTransactionManager(
					new DriverManagerDataSource(environment.getRequiredProperty("url").replace("mem:", "mem:second")));
		}

	}

	static class Scopes {

		@Transactional("first")
		public void first(Runnable work) {
			work.run();
		}

		@Transactional("second")
		public void second(Runnable work) {
			work.run();
		}

	}

}
