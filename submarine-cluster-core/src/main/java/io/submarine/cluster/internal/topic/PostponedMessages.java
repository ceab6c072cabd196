package io.submarine.cluster.internal.topic;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.concurrent.Gate;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.topic.ClusterTopics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds topic messages back until their transaction has ended. Reactive code does not
 * reveal its transaction, so its messages wait for all open reactive transactions. Later
 * messages from any thread wait behind them, because subscribers rely on the order of an
 * instance's messages. Thread-safe.
 */
final class PostponedMessages {

	private static final Logger logger = Loggers.get(ClusterTopics.class);

	private static final int MAX_BYTES = 32 << 20;

	/** The memory that a waiting message needs beyond its payload. */
	private static final int OVERHEAD = 256;

	private final Gate gate;

	/** The memory of the messages in the gate. */
	private final AtomicLong waitingBytes = new AtomicLong();

	PostponedMessages(Scheduler scheduler, Executor executor, Duration timeout) {
		this.gate = new Gate(scheduler, executor, timeout);
	}

	/**
	 * Takes over a message if it has to wait.
	 * @param send publishes the message without blocking
	 * @return {@code false} if the caller must publish the message now
	 */
	boolean postpone(String topic, int bytes, Runnable send) {
		Frame transaction = CurrentTransaction.frame();
		if (transaction != null) {
			if (!transaction.add(new Committed(this, topic, bytes, send), bytes)) {
				throw notPublished(topic, Frame.FULL);
			}
			return true;
		}
		CompletableFuture<?> ended = ReactiveTransactions.whenOpenOnesEnd();
		if (ended == null && this.waitingBytes.get() == 0) {
			return false;
		}
		if (this.waitingBytes.get() >= MAX_BYTES) {
			throw notPublished(topic, "the messages that wait for reactive transactions have reached the limit of "
					+ "32 MiB. Use shorter transactions, or publish through immediately().");
		}
		enqueue(ended, topic, bytes, send);
		return true;
	}

	/** Sends the messages that wait for reactive transactions now. */
	void flush() {
		this.gate.flush();
	}

	private void enqueue(@Nullable CompletableFuture<?> condition, String topic, int bytes, Runnable send) {
		this.waitingBytes.addAndGet(bytes + OVERHEAD);
		this.gate.run(condition, () -> {
			try {
				send.run();
			}
			catch (RuntimeException ex) {
				logger.error("Failed to publish a message to topic '{}' after the end of a transaction", topic, ex);
			}
			finally {
				this.waitingBytes.addAndGet(-(bytes + OVERHEAD));
			}
		});
	}

	private static NotAppliedException notPublished(String topic, String reason) {
		return new NotAppliedException(Reason.LIMIT_EXCEEDED,
				"The message for topic '%s' was not published because %s".formatted(topic, reason), null);
	}

	private record Committed(PostponedMessages messages, String topic, int bytes,
			Runnable send) implements Frame.Action {

		@Override
		public void committed() {
			this.messages.enqueue(null, this.topic, this.bytes, this.send);
		}

		@Override
		public void outcomeUnknown() {
			logger.error("Failed to publish a message to topic '{}' because the outcome of the database transaction "
					+ "is unknown", this.topic);
		}

	}

}
