package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.client.CallbackPool;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.support.caller.AfterCommit;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Publishes the events of transactions that cannot use an {@link Outbox}, after the
 * commit. Events are retried until the cluster has accepted them. Because they exist only
 * in memory, a transaction commits only while the {@link PublisherMarker} can report
 * their loss. Thread-safe.
 */
final class DeferredEvents {

	private static final Logger logger = Loggers.get(ClusterEventPublisher.class);

	private static final int MAX_EVENTS = 10_000;

	private static final int MAX_BYTES = 16 << 20;

	private static final int BATCH = 100;

	private static final Duration PAUSE = Duration.ofMillis(200);

	private final ClusterEventTemplate template;

	private final PublisherMarker marker;

	/** The events that wait for a retry, in order. Modified only under the monitor. */
	private final Queue<EventMessage> backlog = new ConcurrentLinkedQueue<>();

	@GuardedBy("this")
	private int count;

	@GuardedBy("this")
	private long bytes;

	DeferredEvents(ClusterEventTemplate template) {
		this.template = template;
		this.marker = new PublisherMarker(template.client, template.settings.timeout(), () -> !this.backlog.isEmpty());
	}

	/** Adds an event to the current transaction. */
	void add(EventMessage message, boolean blocking) {
		if (!AfterCommit.add(new Deferred(this, message, blocking), message.bytes().size())) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"Event '%s' was not published because %s".formatted(message.type(), AfterCommit.FULL), null);
		}
	}

	private void checkMarker(EventMessage message) {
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
						.formatted(message.type(), cause.getMessage()),
					cause);
		}
	}

	private boolean publish(EventMessage message, boolean blocking) {
		// An event of an afterCommit callback has not passed the check before the commit.
		var _ = this.marker.ensure();
		if (!this.backlog.isEmpty()) {
			retry(message);
			return false;
		}
		try {
			// An interrupted wait would report a failure for an event that arrives.
			if (blocking && !Thread.currentThread().isInterrupted()) {
				this.template.publish(message);
			}
			else {
				var _ = this.template.submit(message).whenComplete(Callbacks.logged((published, failure) -> {
					if (!isSettled(message, failure)) {
						retry(message);
					}
				}));
			}
		}
		catch (RuntimeException ex) {
			if (!isSettled(message, ex)) {
				retry(message);
				return false;
			}
		}
		return true;
	}

	/** Returns whether an attempt has succeeded, or has failed permanently. */
	private boolean isSettled(EventMessage message, @Nullable Throwable failure) {
		if (failure == null) {
			return true;
		}
		Reason reason = (failure instanceof NotAppliedException rejected) ? rejected.reason() : Reason.NO_QUORUM;
		if (failure instanceof ClusterException && !OutboxRelay.INVALID.contains(reason)
				&& reason != Reason.APPLY_FAILED && !this.template.client.isStopped()) {
			return false;
		}
		logger.error(
				"Failed to publish event '{}' ({}) after its database transaction was committed. The "
						+ "transaction remains committed, and any receivers are notified of a gap.",
				message.type(), message.id(), failure);
		if (reason != Reason.MEMBER_NOT_FOUND) {
			this.marker.abandon();
		}
		return true;
	}

	private void retry(EventMessage message) {
		synchronized (this) {
			if (this.count < MAX_EVENTS && this.bytes < MAX_BYTES) {
				this.backlog.add(message);
				this.bytes += message.bytes().size();
				if (this.count++ == 0) {
					scheduleBatch(PAUSE);
				}
				return;
			}
		}
		isSettled(message,
				new NotAppliedException(Reason.LIMIT_EXCEEDED,
						"The events that wait for a retry have reached the limit of %s events or %s MiB"
							.formatted(MAX_EVENTS, MAX_BYTES >> 20),
						null));
	}

	private void scheduleBatch(Duration delay) {
		this.template.client.scheduler()
			.schedule(this::sendBatch, delay, this.template.client.callbacks(CallbackPool.SERVICE));
	}

	/** A retry keeps the event's ID, so that listeners can recognize a duplicate. */
	private void sendBatch() {
		List<EventMessage> batch = this.backlog.stream().limit(BATCH).toList();
		List<CompletableFuture<Boolean>> settled = batch.stream()
			.map((message) -> this.template.submit(message).handle((published, failure) -> isSettled(message, failure)))
			.toList();
		var _ = CompletableFuture.allOf(settled.toArray(CompletableFuture[]::new))
			.thenRun(Callbacks.logged(() -> finishBatch(settled)));
	}

	private synchronized void finishBatch(List<CompletableFuture<Boolean>> settled) {
		int before = this.count;
		Iterator<EventMessage> events = this.backlog.iterator();
		for (CompletableFuture<Boolean> attempt : settled) {
			EventMessage message = events.next();
			if (attempt.join()) {
				events.remove();
				this.count--;
				this.bytes -= message.bytes().size();
			}
		}
		if (this.count > 0) {
			scheduleBatch((this.count < before) ? Duration.ZERO : PAUSE);
		}
	}

	private record Deferred(DeferredEvents events, EventMessage message,
			boolean blocking) implements AfterCommit.Action {

		@Override
		public void beforeCommit() {
			this.events.checkMarker(this.message);
		}

		@Override
		public boolean committed(boolean mayBlock) {
			return this.events.publish(this.message, this.blocking && mayBlock);
		}

		@Override
		public void outcomeUnknown() {
			logger
				.error("Event '{}' ({}) was not published because the outcome of its database transaction is unknown. "
						+ "Listeners are notified of a gap.", this.message.type(), this.message.id());
			this.events.marker.abandon();
		}

	}

}
