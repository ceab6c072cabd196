package io.submarine.cluster.ecosystem;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Publishes in JPA transactions whose database has no outbox. {@link OutboxEventsTests}
 * repeats the tests with an outbox.
 */
@SpringBootTest(classes = TransactionalEventsTests.Application.class,
		properties = "submarine.cluster.database.initialize-schema=never")
class TransactionalEventsTests extends PostgresTestSupport {

	@Autowired
	ClusterEventPublisher events;

	@Autowired
	TransactionTemplate transactions;

	@Autowired
	private Application application;

	void publish(String name) {
		this.events.publish(new Changed(name));
	}

	/** Returns the events that have reached the cluster since the previous call. */
	List<String> received() {
		this.events.immediately().publish(new Changed("marker"));
		await().atMost(LIMIT).until(() -> this.application.received.remove("marker"));
		List<String> received = List.copyOf(this.application.received);
		this.application.received.clear();
		return received;
	}

	@Test
	void eventsArePublishedInOrderAfterTheCommit(@Autowired ClusterMembers members) {
		await().atMost(LIMIT).until(() -> !members.list().isEmpty());
		String self = members.list().get(0).id();
		this.transactions.executeWithoutResult((status) -> {
			publish("a");
			assertThat(this.events.publishAsync(new Changed("b")).join().revision()).isZero();
			this.events.sendAsync(self, new Changed("c")).join();
			this.events.send(self, new Changed("d"));
			assertThat(received()).isEmpty();
		});
		assertThat(received()).containsExactly("a", "b", "c", "d");
	}

	@Test
	void rollbackDiscardsAllButImmediateEvents() {
		this.transactions.executeWithoutResult((status) -> {
			publish("discarded");
			this.events.immediately().publishAsync(new Changed("immediate")).join();
			status.setRollbackOnly();
		});
		assertThat(received()).containsExactly("immediate");
	}

	@Test
	void failedCommitDiscardsEvents() {
		this.jdbc.sql("create table seat (id int unique deferrable initially deferred)").update();
		assertThatExceptionOfType(DataAccessException.class)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> {
				publish("discarded");
				this.jdbc.sql("insert into seat values (1), (1)").update();
			}));
		assertThat(received()).isEmpty();
	}

	@Test
	void savepointRollbackDiscardsEventsAndRequiresNewPublishesAtItsOwnCommit(@Autowired DataSource database,
			@Autowired AutowireCapableBeanFactory beans) {
		JdbcTransactionManager manager = new JdbcTransactionManager(database);
		beans.initializeBean(manager, "jdbcTransactionManager");
		TransactionTemplate nested = new TransactionTemplate(manager);
		nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
		TransactionTemplate independent = new TransactionTemplate(nested.getTransactionManager());
		independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		nested.executeWithoutResult((outer) -> {
			for (String name : List.of("a", "b")) {
				nested.executeWithoutResult((inner) -> {
					publish("discarded");
					inner.setRollbackOnly();
				});
				nested.executeWithoutResult((inner) -> publish(name));
			}
			independent.executeWithoutResult((inner) -> publish("independent"));
			assertThat(received()).containsExactly("independent");
		});
		assertThat(received()).containsExactly("a", "b");
	}

	@Test
	void eventsPublishedInAfterCommitAndAfterCompletionAreDelivered() {
		this.transactions.executeWithoutResult(
				(status) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void afterCommit() {
						publish("afterCommit");
					}

					@Override
					public void afterCompletion(int outcome) {
						publish("afterCompletion");
					}

				}));
		assertThat(received()).containsExactly("afterCommit", "afterCompletion");
	}

	@Test
	void interruptedThreadPublishesWithoutReportingAFailure(CapturedOutput output) {
		this.transactions.executeWithoutResult((status) -> {
			publish("a");
			Thread.currentThread().interrupt();
		});
		assertThat(Thread.interrupted()).isTrue();
		assertThat(received()).containsExactly("a");
		assertThat(output).doesNotContain("Failed to publish event");
	}

	@Test
	void invalidEventIsRejectedBeforeTheCommit() {
		this.transactions.executeWithoutResult((status) -> assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> this.events.publish("not an event")));
	}

	@Test
	void failureAfterTheCommitIsLoggedAndDoesNotAffectOtherEvents(CapturedOutput output) {
		this.transactions.executeWithoutResult((status) -> {
			this.events.send("unknown", new Changed("lost"));
			publish("next");
		});
		assertThat(received()).containsExactly("next");
		await().atMost(LIMIT).untilAsserted(() -> assertThat(output).contains("Failed to publish event 'changed'"));
	}

	@Test
	void keyValueTransactionWithAnEventSurvivesADatabaseRollbackAndLogsAWarning(
			@Autowired ClusterMetadataTemplate metadata, CapturedOutput output) {
		this.transactions.executeWithoutResult((status) -> {
			metadata.commit(Transaction.create().thenPut("price", 1).thenPublish(new Changed("early")));
			status.setRollbackOnly();
		});
		assertThat(metadata.get("price", Integer.class)).contains(1);
		assertThat(received()).containsExactly("early");
		assertThat(output).contains("A key-value transaction with an event was committed inside");
	}

	@ClusterEventType("changed")
	record Changed(String name) {
	}

	@EnableAutoConfiguration
	static class Application {

		final List<String> received = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void onChanged(Changed event) {
			this.received.add(event.name());
		}

	}

}
