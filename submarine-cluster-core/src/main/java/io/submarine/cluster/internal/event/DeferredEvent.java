package io.submarine.cluster.internal.event;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.support.caller.AfterCommit;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * An event that is published when its Spring transaction has committed, because that
 * transaction cannot use an {@link Outbox}.
 */
record DeferredEvent(ClusterEventTemplate template, EventMessage message,
		boolean blocking) implements AfterCommit.Action {

	private static final Logger logger = Loggers.get(ClusterEventPublisher.class);

	@Override
	public boolean committed(boolean mayBlock) {
		try {
			// An interrupted wait would report a failure for an event that arrives.
			if (this.blocking && mayBlock && !Thread.currentThread().isInterrupted()) {
				this.template.publish(this.message);
			}
			else {
				var unused = this.template.submit(this.message).whenComplete((published, failure) -> {
					if (failure != null) {
						failed(failure);
					}
				});
			}
			return true;
		}
		catch (RuntimeException ex) {
			failed(ex);
			return ex instanceof NotAppliedException rejected && rejected.reason() != Reason.NO_QUORUM;
		}
	}

	@Override
	public void outcomeUnknown() {
		logger.error(
				"Event '{}' ({}) was not published because the outcome of its database transaction is unknown. "
						+ "If the transaction was committed, publish the event again.",
				this.message.type(), this.message.id());
	}

	private void failed(Throwable failure) {
		logger.error("Failed to publish event '{}' ({}) after its database transaction was committed. The "
				+ "transaction remains committed, but listeners may never receive the event. If events must not "
				+ "be lost, publish them in a writable JDBC transaction whose database has the table "
				+ "submarine_outbox.", this.message.type(), this.message.id(), failure);
	}

}
