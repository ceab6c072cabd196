package io.submarine.cluster.internal.event;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

import io.micrometer.observation.Observation;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.observation.ClusterObservations;
import io.submarine.cluster.internal.event.ClusterEventCodec.UnreadableEventException;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventListeners.SkipReason;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.util.backoff.BackOffExecution;

/**
 * Delivers events to one listener, one event at a time. Filters the events, retries
 * failed calls, and reports a gap and publishes a dead letter after the last failed
 * attempt. Everything that the listener throws is caught, so a failure never terminates
 * the listener's thread. Not thread-safe.
 */
final class EventDelivery {

	private static final Logger logger = Loggers.get(ClusterEventListener.class);

	/**
	 * The maximum number of unregistered event types for which a warning is logged. Each
	 * type is logged only once.
	 */
	private static final int MAX_LOGGED_TYPES = 100;

	private final String listener;

	private final ClusterEventTemplate events;

	private final ListenerTarget target;

	private final boolean ownEvents;

	private final Supplier<ListenerObserver> observer;

	private final DeadLetters deadLetters;

	private final LogLimiter unregisteredTypeWarning = new LogLimiter(MAX_LOGGED_TYPES);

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

	/**
	 * Delivers an event to the listener. Returns false if the listener is stopped before
	 * the event has been handled or given up on.
	 */
	boolean deliver(EventPublished event, StopSignal stop) {
		return !isWanted(event)
				|| attempt(event, () -> handle(event), stop, (attempts, error) -> giveUp(event, attempts, error, stop));
	}

	/**
	 * Reports the gap first, because the listener's state is stale from now on, and the
	 * dead letter may have to wait for a quorum.
	 */
	private boolean giveUp(EventPublished event, int attempts, Throwable error, StopSignal stop) {
		// Publish the dead letter in the scope of the last call's observation, so that
		// it is part of the original event's trace.
		return deliver(new FeedGap(event.revision(), event.revision(), FeedGap.Cause.EVENT_SKIPPED), stop)
				&& this.lastCall.scoped(() -> this.deadLetters.publish(event, attempts, error, stop));
	}

	/**
	 * Notifies the listener of a gap in the change feed. Returns false if the listener is
	 * stopped before it has been notified.
	 */
	boolean deliver(FeedGap gap, StopSignal stop) {
		this.observer.get().gap();
		logger.warn("Listener '{}' has missed {}. Missed events are not delivered later.", this.listener, gap);
		return attempt(gap, () -> {
			this.target.onGap(gap);
			return false;
		}, stop, (attempts, error) -> true);
	}

	private boolean isWanted(EventPublished event) {
		if (!this.target.isRaw()) {
			Class<?> payload = this.events.codec.payloadOf(event.type());
			if (payload == null) {
				if (this.unregisteredTypeWarning.onceFor(event.type())) {
					logger.warn(
							"Listener '{}' ignores events of type '{}' because no @ClusterEventType class with that "
									+ "name is registered on this instance. First ignored event: {}",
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

	/**
	 * Deserializes the event and calls the listener. Returns false if the event does not
	 * satisfy the listener's condition.
	 */
	private boolean handle(EventPublished event) throws Exception {
		Observation observation = new ClusterObservations(this.events.settings.observations(), this.events.cluster())
			.listen(this.listener, event);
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

	/**
	 * Makes a call with retries. {@code lastFailure} receives the number of attempts and
	 * the last error. Both it and this method return false if the listener is stopped
	 * before they have finished.
	 */
	private boolean attempt(Object what, Callable<Boolean> call, StopSignal stop,
			BiPredicate<Integer, Throwable> lastFailure) {
		Clock clock = this.events.client.scheduler().clock();
		BackOffExecution pauses = this.events.settings.retries().start();
		for (int attempt = 1;; attempt++) {
			long begin = clock.nanoTime();
			try {
				if (callInScope(call)) {
					this.observer.get().delivered(clock.nanoTime() - begin);
				}
				clearInterrupt(stop);
				return true;
			}
			catch (Throwable ex) {
				if (stop.isGiven()) {
					logger.info("Listener '{}' was stopped while it was handling {}. Delivery will be retried when the "
							+ "listener is next started.", this.listener, what, ex);
					return false;
				}
				clearInterrupt(stop);
				this.observer.get().failed(clock.nanoTime() - begin);
				long pause = (ex instanceof UnreadableEventException) ? BackOffExecution.STOP : pauses.nextBackOff();
				if (pause == BackOffExecution.STOP) {
					logger.error("Listener '{}' failed to handle {} on attempt {} and will not retry", this.listener,
							what, attempt, ex);
					return lastFailure.test(attempt, ex);
				}
				logger.warn("Listener '{}' failed to handle {} on attempt {}. Retrying in {} ms. Cause: {}",
						this.listener, what, attempt, pause, ex.toString());
				this.observer.get().retried();
				if (!stop.pause(pause)) {
					return false;
				}
			}
		}
	}

	private static boolean callInScope(Callable<Boolean> call) throws Exception {
		long scope = CallScope.begin();
		try {
			return call.call();
		}
		finally {
			CallScope.end(scope);
		}
	}

	/**
	 * Clears the thread's interrupt flag unless the listener is being stopped. Otherwise
	 * a listener method that interrupts its own thread would abort the subsequent waits
	 * between retries.
	 */
	private static void clearInterrupt(StopSignal stop) {
		if (!stop.isGiven() && Thread.interrupted()) {
			logger.debug("Cleared the interrupt flag that a listener method left set on its thread");
		}
	}

	/**
	 * Signals that a listener is being stopped. The signal prevents further calls to the
	 * listener and ends any wait between retries.
	 */
	static final class StopSignal {

		private final CountDownLatch given = new CountDownLatch(1);

		void give() {
			this.given.countDown();
		}

		boolean isGiven() {
			return this.given.getCount() == 0;
		}

		/**
		 * Waits before the next attempt. Returns false if the listener is stopped or the
		 * thread is interrupted, in which case the caller must not retry.
		 */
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
