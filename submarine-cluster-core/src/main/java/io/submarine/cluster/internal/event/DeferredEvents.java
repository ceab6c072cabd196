package io.submarine.cluster.internal.event;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.feed.EventMessage;
import org.slf4j.Logger;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Collects the events of one Spring transaction and publishes them after the commit.
 * Requires spring-tx on the classpath.
 * <p>
 * The events are published in {@code afterCompletion}, because Spring skips the remaining
 * {@code afterCommit} callbacks if one of them fails, and because those callbacks may add
 * events. Failures are logged instead of thrown, because a caller that received an
 * exception would assume a rollback and might repeat a committed transaction.
 */
final class DeferredEvents implements TransactionSynchronization {

	private static final Logger logger = Loggers.get(ClusterEventPublisher.class);

	private final List<Event> events = new ArrayList<>();

	/**
	 * The number of events that had been collected when each savepoint was created.
	 */
	private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

	static void add(ClusterEventTemplate template, EventMessage message, boolean blocking) {
		current().events.add(new Event(template, message, blocking));
	}

	private static DeferredEvents current() {
		for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
			if (registered instanceof DeferredEvents events) {
				return events;
			}
		}
		DeferredEvents events = new DeferredEvents();
		TransactionSynchronizationManager.registerSynchronization(events);
		return events;
	}

	/**
	 * Runs after local cache evictions, but before locks are released and before
	 * transactional event listeners publish later events.
	 */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE + 1;
	}

	@Override
	public void savepoint(Object savepoint) {
		this.savepoints.put(savepoint, this.events.size());
	}

	@Override
	public void savepointRollback(Object savepoint) {
		// An unknown savepoint was created before the first event.
		int kept = Math.min(this.savepoints.getOrDefault(savepoint, 0), this.events.size());
		this.events.subList(kept, this.events.size()).clear();
	}

	@Override
	public void afterCompletion(int status) {
		if (status == STATUS_COMMITTED) {
			publish();
		}
		else if (status == STATUS_UNKNOWN) {
			this.events.forEach((event) -> logger.error(
					"Event '{}' ({}) was not published because the outcome of its database transaction is unknown. "
							+ "If the transaction was committed, publish the event again.",
					event.message().type(), event.message().id()));
		}
	}

	private void publish() {
		// The caller still occupies a database connection, so it waits for at most one
		// timeout if the cluster is unavailable.
		boolean available = true;
		for (Event event : this.events) {
			try {
				// An interrupted wait would report a failure for an event that arrives.
				if (event.blocking() && available && !Thread.currentThread().isInterrupted()) {
					event.template().publish(event.message());
				}
				else {
					var unused = event.template().submit(event.message()).whenComplete((published, failure) -> {
						if (failure != null) {
							event.failed(failure);
						}
					});
				}
			}
			catch (RuntimeException ex) {
				event.failed(ex);
				available &= ex instanceof NotAppliedException rejected && rejected.reason() != Reason.NO_QUORUM;
			}
		}
	}

	private record Event(ClusterEventTemplate template, EventMessage message, boolean blocking) {

		void failed(Throwable failure) {
			logger.error("Failed to publish event '{}' ({}) after its database transaction was committed. The "
					+ "transaction remains committed, but listeners may never receive the event. If events must not "
					+ "be lost, store them in the database and publish them from there.", this.message.type(),
					this.message.id(), failure);
		}

	}

}
