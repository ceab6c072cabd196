package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.outbox.EventsInMemory;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Gate;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Keeps events in memory until their transaction has ended and the cluster has accepted
 * them. A crash loses these events, so a transaction commits only while the
 * {@link PublisherMarker} can report that. Thread-safe.
 */
final class DeferredEvents {

	private static final Logger logger = Loggers.get(ClusterEventPublisher.class);

	private static final int MAX_BYTES = 32 << 20;

	/** The memory that a waiting event needs beyond its payload. */
	private static final long OVERHEAD = 256;

	private final EventsInMemory outbox;

	private final PublisherMarker marker;

	private final Gate reactive;

	/** The memory of the events that no rollback can withdraw, and that are unsent. */
	private final AtomicLong unsentBytes = new AtomicLong();

	DeferredEvents(ClusterClient client, Duration timeout, EventsInMemory outbox) {
		this.outbox = outbox;
		this.marker = new PublisherMarker(client, timeout, () -> this.unsentBytes.get() > 0);
		this.reactive = new Gate(client.scheduler(), (task) -> client.ownTasks().execute(task), timeout);
	}

	/** Publishes an event if a transaction commits. */
	void afterCommit(Frame transaction, Publish event) {
		if (!transaction.add(new Deferred(this, event), event.getEvent().getPayload().size())) {
			throw notPublished(event, Frame.FULL);
		}
	}

	/** Returns whether the caller's event has to wait for reactive transactions. */
	boolean followsReactiveTransactions() {
		return ReactiveTransactions.whenOpenOnesEnd() != null
				|| (CallingThread.isNonBlocking() && !this.reactive.isOpen());
	}

	/** Publishes an event when the open reactive transactions have ended. */
	void afterReactiveTransactions(Publish event) {
		checkRoom(event);
		count(event);
		this.reactive.run(ReactiveTransactions.whenOpenOnesEnd(), () -> send(event));
	}

	/** Sends the waiting events for up to five seconds. */
	void flush() {
		this.reactive.flush();
		this.outbox.flush();
	}

	private void checkRoom(Publish event) {
		if (this.unsentBytes.get() >= MAX_BYTES) {
			throw notPublished(event, "the events that wait in memory have reached the limit of 32 MiB.");
		}
	}

	private static NotAppliedException notPublished(Publish event, String reason) {
		return new NotAppliedException(Reason.LIMIT_EXCEEDED,
				"Event '%s' was not published because %s".formatted(event.getEvent().getType(), reason), null);
	}

	private void checkMarker(Publish event) {
		try {
			this.marker.ensure().join();
		}
		catch (CompletionException ex) {
			Throwable cause = Callbacks.unwrap(ex);
			throw new NotAppliedException(
					(cause instanceof NotAppliedException rejected) ? rejected.reason() : Reason.NO_QUORUM,
					("The transaction was not committed because the cluster is unavailable, so its event '%s' could be "
							+ "lost unnoticed. To commit during an outage, publish events in a writable JDBC transaction "
							+ "whose database has the table submarine_outbox. Cause: %s")
						.formatted(event.getEvent().getType(), cause.getMessage()),
					cause);
		}
	}

	private void count(Publish event) {
		this.unsentBytes.addAndGet(event.getSerializedSize() + OVERHEAD);
		var _ = this.marker.ensure();
	}

	private void send(Publish event) {
		long bytes = event.getSerializedSize() + OVERHEAD;
		var _ = this.outbox.add(event).whenComplete((sent, failure) -> {
			if (failure != null) {
				reportLoss(event, "the instance is shutting down");
			}
			this.unsentBytes.addAndGet(-bytes);
		});
	}

	private void reportLoss(Publish event, String reason) {
		logger.error("Event '{}' ({}) was not published because {}. Listeners are notified of a gap.",
				event.getEvent().getType(), event.getEvent().getId(), reason);
		this.marker.abandon();
	}

	private record Deferred(DeferredEvents events, Publish event) implements Frame.Action {

		@Override
		public void beforeCommit() {
			this.events.checkRoom(this.event);
			this.events.checkMarker(this.event);
		}

		@Override
		public void committed() {
			this.events.count(this.event);
			this.events.send(this.event);
		}

		@Override
		public void outcomeUnknown() {
			this.events.reportLoss(this.event, "the outcome of its database transaction is unknown");
		}

	}

}
