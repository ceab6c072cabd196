package io.submarine.cluster.internal.event;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.micrometer.observation.Observation;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.event.ClusterEventCodec.UnreadableEventException;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventListeners.SkipReason;
import io.submarine.cluster.internal.feed.EventPublished;
import io.submarine.cluster.internal.observation.ClusterObservations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.backoff.BackOffExecution;

/**
 * Calls one listener with one event at a time: selects the events, repeats failed calls,
 * and publishes a dead letter after the last attempt. Nothing that a listener throws ends
 * its thread. Not thread-safe.
 */
final class EventDelivery {

	private static final Logger logger = LoggerFactory.getLogger(ClusterEventListener.class);

	/** The number of unregistered types that are logged, once each. */
	private static final int MAX_LOGGED_TYPES = 100;

	private final String listener;

	private final ClusterEventTemplate events;

	private final ListenerTarget target;

	private final boolean ownEvents;

	private final Supplier<ListenerObserver> observer;

	private final DeadLetters deadLetters;

	private final Set<String> unregistered = new HashSet<>();

	private Observation lastCall = Observation.NOOP;

	EventDelivery(String listener, ClusterEventTemplate events, ListenerTarget target, boolean ownEvents,
			Supplier<ListenerObserver> observer) {
		this.listener = listener;
		this.events = events;
		this.target = target;
		this.ownEvents = ownEvents;
		this.observer = observer;
		this.deadLetters = new DeadLetters(listener, events, observer);
	}

	/** Returns false if the listener stops before the event is handled or abandoned. */
	boolean deliver(EventPublished event, StopSignal stop) {
		// The dead letter belongs to the trace of its event.
		return !isWanted(event) || attempt(event, () -> handle(event), stop, (attempts, error) -> this.lastCall
			.scoped(() -> this.deadLetters.publish(event, attempts, error, stop)));
	}

	/** Returns false if the listener stops before it is notified of the gap. */
	boolean deliver(FeedGap gap, StopSignal stop) {
		this.observer.get().gap(gap.toRevision() - gap.fromRevision() + 1);
		logger.warn("Listener '{}' has missed revisions {} to {}, which the cluster no longer keeps", this.listener,
				gap.fromRevision(), gap.toRevision());
		return attempt(gap, () -> {
			this.target.onGap(gap);
			return false;
		}, stop, (attempts, error) -> true);
	}

	private boolean isWanted(EventPublished event) {
		if (!this.target.isRaw()) {
			Class<?> payload = this.events.codec.payloadOf(event.type());
			if (payload == null) {
				if (this.unregistered.size() < MAX_LOGGED_TYPES && this.unregistered.add(event.type())) {
					logger.warn("Listener '{}' ignores events of type '{}', which is not registered here: {}",
							this.listener, event.type(), event);
				}
				return skip(SkipReason.UNKNOWN_TYPE);
			}
			if (!this.target.takes(payload)) {
				return false;
			}
		}
		return this.ownEvents || !event.origin().equals(this.events.memberId()) || skip(SkipReason.OWN);
	}

	private boolean skip(SkipReason reason) {
		this.observer.get().skipped(reason);
		return false;
	}

	/** Returns false if the condition of the listener is not met. */
	private boolean handle(EventPublished event) throws Exception {
		Observation observation = observation(event);
		this.lastCall = observation;
		ClusterEvent<?> read;
		try {
			read = this.target.isRaw() ? ClusterEventCodec.readRaw(event) : this.events.codec.read(event);
			if (!this.target.matches(read)) {
				return skip(SkipReason.CONDITION);
			}
		}
		catch (Throwable ex) {
			observation.start().error(ex).stop();
			throw ex;
		}
		if (observation.isNoop()) {
			this.target.handle(read);
		}
		else {
			observation.observeChecked(() -> this.target.handle(read));
		}
		return true;
	}

	private Observation observation(EventPublished event) {
		return ClusterObservations.listen(this.events.settings.observations(), this.events.cluster(), this.listener,
				event);
	}

	private boolean attempt(Object what, Callable<Boolean> call, StopSignal stop, LastFailure lastFailure) {
		Clock clock = this.events.client.scheduler().clock();
		BackOffExecution pauses = this.events.settings.retries().start();
		for (int attempt = 1;; attempt++) {
			long begin = clock.nanoTime();
			try {
				if (call.call()) {
					this.observer.get().delivered(clock.nanoTime() - begin);
				}
				clearInterrupt(stop);
				return true;
			}
			catch (Throwable ex) {
				if (stop.isGiven()) {
					logger.info("Listener '{}' was stopped while it handled {}, which is repeated after the next start",
							this.listener, what, ex);
					return false;
				}
				clearInterrupt(stop);
				this.observer.get().failed(clock.nanoTime() - begin);
				long pause = (ex instanceof UnreadableEventException) ? BackOffExecution.STOP : pauses.nextBackOff();
				if (pause == BackOffExecution.STOP) {
					logger.error("Listener '{}' failed to handle {}. It was the last attempt, number {}", this.listener,
							what, attempt, ex);
					return lastFailure.handle(attempt, ex);
				}
				logger.warn("Listener '{}' failed to handle {} in attempt {}, next attempt in {} ms: {}", this.listener,
						what, attempt, pause, ex.toString());
				this.observer.get().retried();
				if (!stop.pause(pause)) {
					return false;
				}
			}
		}
	}

	/** A listener that interrupts its own thread must not end the pauses after it. */
	private static void clearInterrupt(StopSignal stop) {
		if (!stop.isGiven() && Thread.interrupted()) {
			logger.debug("A listener left its thread interrupted");
		}
	}

	@FunctionalInterface
	private interface LastFailure {

		/** Returns false if the listener stops before this is done. */
		boolean handle(int attempts, Throwable error);

	}

	/** Ends the calls of a listener, and the pauses between them. */
	static final class StopSignal {

		private final CountDownLatch given = new CountDownLatch(1);

		void give() {
			this.given.countDown();
		}

		boolean isGiven() {
			return this.given.getCount() == 0;
		}

		/** Waits before the next attempt. Returns false if there must be none. */
		boolean pause(long millis) {
			try {
				return !this.given.await(millis, TimeUnit.MILLISECONDS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return false;
			}
		}

	}

}
