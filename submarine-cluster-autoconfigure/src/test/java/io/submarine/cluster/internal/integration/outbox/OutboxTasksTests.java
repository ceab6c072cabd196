package io.submarine.cluster.internal.integration.outbox;

import java.io.IOException;
import java.util.List;
import java.util.UUID;

import javax.sql.DataSource;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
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
	void changesOfTasksTakeEffectOnlyIfTheTransactionCommits() throws IOException {
		OutboxTests.createTable(this.url, "h2");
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
		await().untilAsserted(() -> assertThat(tasks.list("mail")).extracting(TaskInfo::id)
			.containsExactly("large-false", "put-false"));
		assertThat(tasks.findData("mail", "large-false", byte[].class).orElseThrow()).hasSameSizeAs(largest);
	}

	@Test
	void anotherInstanceRelaysTheTaskOfAWriterThatCrashedAfterTheCommit() throws IOException {
		OutboxTests.createTable(this.url, "h2");
		ConfigurableApplicationContext writer = start();
		writer.getBean(OutboxRegistrar.class).stop();
		ClusterTasks tasks = writer.getBean(ClusterTasks.class);
		transactions(writer).executeWithoutResult((status) -> {
			tasks.enqueue(Task.of("mail", "x").id("1"));
			// A crashed process commits, and then runs none of its callbacks.
			new JdbcTemplate(writer.getBean(DataSource.class)).execute("COMMIT");
			status.setRollbackOnly();
		});
		assertThat(OutboxTests.rows(this.url)).isOne();
		assertThat(tasks.list("mail")).isEmpty();
		start();
		await().until(() -> OutboxTests.rows(this.url) == 0);
		assertThat(tasks.findData("mail", "1", String.class)).contains("x");
	}

	@Test
	void fullQuotaRefusesFurtherTasksButDoesNotHoldUpACancellation() throws IOException {
		OutboxTests.createTable(this.url, "h2");
		ConfigurableApplicationContext context = this.instances.start(OutboxTests.Application.class, "url=" + this.url,
				"submarine.cluster.tasks.max-size=1MB");
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		TransactionTemplate transactions = transactions(context);
		Task task = Task.of("mail", new byte[300_000]);
		List.of("1", "2", "3").forEach((id) -> tasks.enqueue(task.id(id)));
		transactions.executeWithoutResult((status) -> tasks.enqueue(task.id("4")));
		await().untilAsserted(() -> assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> transactions.executeWithoutResult((status) -> {
				status.setRollbackOnly();
				tasks.enqueue(task.id("5"));
			}))
			.matches((ex) -> ex.reason() == Reason.STORE_FULL));
		transactions.executeWithoutResult((status) -> tasks.cancel("mail", "1"));
		await().until(() -> tasks.find("mail", "1").isEmpty());
		transactions.executeWithoutResult((status) -> tasks.enqueue(task.id("6")));
		await().untilAsserted(
				() -> assertThat(tasks.list("mail")).extracting(TaskInfo::id).containsExactly("2", "3", "4", "6"));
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
	void taskInATransactionWithoutTheTableIsRejected() {
		ConfigurableApplicationContext context = start();
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> transactions(context)
				.executeWithoutResult((status) -> context.getBean(ClusterTasks.class).enqueue(Task.of("mail", "x"))))
			.withMessageContaining("submarine_outbox");
	}

}
