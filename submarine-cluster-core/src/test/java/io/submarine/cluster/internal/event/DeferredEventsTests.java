package io.submarine.cluster.internal.event;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.client.StateMachineClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@ExtendWith(OutputCaptureExtension.class)
class DeferredEventsTests {

	private static final ClusterEventCodec CODEC = TestListeners.codec(Text.class);

	@AutoClose("stop")
	private final StateMachineClient client = new StateMachineClient();

	private final ClusterEventTemplate events = TestListeners.publisher(this.client, CODEC, "me");

	private final Transactions manager = new Transactions();

	private final TransactionTemplate transactions = new TransactionTemplate(this.manager);

	@Test
	void eventsArePublishedInOrderAfterTheCommit() {
		this.transactions.executeWithoutResult((status) -> {
			publish("a");
			this.events.publishAsync(new Text("b")).join();
			publish("c");
			this.events.immediately().publish(new Text("immediate"));
		});
		assertPublished("immediate", "a", "b", "c");
	}

	@Test
	void rollbackDiscardsEvents() {
		this.transactions.executeWithoutResult((status) -> {
			publish("discarded");
			status.setRollbackOnly();
		});
		assertPublished();
	}

	@Test
	void rollbackToASavepointDiscardsOnlyLaterEvents() {
		this.transactions.executeWithoutResult((status) -> {
			for (String text : List.of("a", "b")) {
				Object savepoint = status.createSavepoint();
				publish("discarded");
				status.rollbackToSavepoint(savepoint);
				publish(text);
			}
		});
		assertPublished("a", "b");
	}

	@Test
	void eventsAreDiscardedAndAnErrorIsLoggedWhenTheCommitOutcomeIsUnknown(CapturedOutput output) {
		this.manager.commitFails = true;
		assertThatExceptionOfType(TransactionSystemException.class)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> publish("discarded")));
		assertPublished();
		assertThat(output).contains("the outcome of its database transaction is unknown");
	}

	@Test
	void failureAfterTheCommitIsLoggedAndDoesNotAffectOtherEvents(CapturedOutput output) {
		this.transactions.executeWithoutResult((status) -> {
			this.events.send("unknown", new Text("lost"));
			publish("next");
		});
		assertPublished("next");
		assertThat(output).contains("Failed to publish event 'text'");
	}

	private void publish(String text) {
		this.events.publish(new Text(text));
	}

	private void assertPublished(String... texts) {
		List<String> expected = new ArrayList<>(List.of(texts));
		expected.add("marker");
		publish("marker");
		try (ReadEvents read = new ReadEvents(this.client)) {
			assertThat(read.await(expected.size())).extracting((event) -> ((Text) CODEC.read(event).payload()).text())
				.isEqualTo(expected);
		}
	}

	/** Runs Spring's transaction workflow without a database. */
	@SuppressWarnings("serial")
	private static final class Transactions extends AbstractPlatformTransactionManager implements SavepointManager {

		private boolean commitFails;

		@Override
		protected Object doGetTransaction() {
			return this;
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
			if (this.commitFails) {
				throw new TransactionSystemException("The connection was lost");
			}
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

		@Override
		public Object createSavepoint() {
			return new Object();
		}

		@Override
		public void rollbackToSavepoint(Object savepoint) {
		}

		@Override
		public void releaseSavepoint(Object savepoint) {
		}

	}

}
