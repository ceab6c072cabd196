package io.submarine.cluster.internal.topic;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.topic.SimulatedTopics.Instance;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.SimpleTransactionStatus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Publishes topic messages while a reactive transaction is open. */
class PostponedMessagesTests {

	private final SimulatedTopics cluster = new SimulatedTopics(1, 4096);

	private final Instance instance = this.cluster.start(0);

	private final Topics topics = this.instance.topics;

	private final TransactionExecution transaction = new SimpleTransactionStatus();

	@BeforeEach
	void begin() {
		ReactiveTransactions.enableFor(this);
		ReactiveTransactions.opened(this.transaction);
	}

	@AfterEach
	void end() {
		ReactiveTransactions.closed(this.transaction, false);
		ReactiveTransactions.disableFor(this);
	}

	@Test
	void messagesWaitInOrderForTheTransactionsThatWereOpenAtTheCall() {
		NumberListener listener = new NumberListener().subscribe(this.topics, "t");
		reactively(() -> this.topics.publish("t", 2));
		this.topics.publish("t", 3);
		this.topics.immediately().publish("t", 1);
		TransactionExecution later = new SimpleTransactionStatus();
		ReactiveTransactions.opened(later);
		try {
			ReactiveTransactions.closed(this.transaction, false);
			this.cluster.advance(1);
			assertThat(listener.calls()).containsExactly(1, 2, 3);
		}
		finally {
			ReactiveTransactions.closed(later, true);
		}
	}

	@Test
	void messageWaitsAtMostForTheTimeout() {
		reactively(() -> this.topics.publish("t", 1));
		this.cluster.advance(4);
		assertThat(this.topics.published()).isZero();
		this.cluster.advance(2);
		assertThat(this.topics.published()).isOne();
	}

	@Test
	void shutdownSendsTheWaitingMessages() {
		Topics unconnected = new Topics(4096, new JsonMetadataSerializer(), new SimulatedScheduler(), Runnable::run);
		reactively(() -> unconnected.publish("t", 1));
		assertThat(unconnected.published()).isZero();
		unconnected.stopping();
		assertThat(unconnected.published()).isOne();
	}

	@Test
	void waitingMessagesAreLimitedInSize() {
		byte[] message = new byte[1024 - 256];
		reactively(() -> {
			for (int i = 0; i < 32 * 1024; i++) {
				this.topics.publish("t", message);
			}
		});
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.topics.publish("t", message))
			.withMessageContaining("limit of 32 MiB");
		ReactiveTransactions.closed(this.transaction, true);
		this.topics.publish("t", message);
		assertThat(this.topics.published()).isEqualTo(32 * 1024 + 1);
	}

	private static void reactively(Runnable work) {
		CompletableFuture.runAsync(work, Schedulers.single()::schedule).join();
	}

}
