package io.submarine.cluster.autoconfigure;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.LeaderChangedEvent;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

import org.springframework.context.ConfigurableApplicationContext;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Publishes leader changes, status changes and member events as Spring application
 * events. A cluster starts while the context is still creating beans. Events from that
 * period are queued and published when all listeners exist.
 */
final class ViewChangePublisher {

	private static final Logger logger = Loggers.get(ViewChangePublisher.class);

	private final ConfigurableApplicationContext context;

	/**
	 * Events that occurred before all singleton beans were created, or {@code null} once
	 * they have been published.
	 */
	@GuardedBy("this")
	private @Nullable Queue<Object> early = new ArrayDeque<>();

	private final AtomicBoolean released = new AtomicBoolean();

	ViewChangePublisher(ConfigurableApplicationContext context) {
		this.context = context;
	}

	void changed(ClusterView before, ClusterView now) {
		if (!Objects.equals(before.leader(), now.leader())) {
			publish(new LeaderChangedEvent(before, now));
		}
		if (before.status() != now.status()) {
			publish(new ClusterStatusChangedEvent(before, now));
		}
	}

	void publish(Object event) {
		synchronized (this) {
			if (this.early != null) {
				this.early.add(event);
				return;
			}
		}
		send(event);
	}

	/**
	 * Publishes the queued events and stops queuing. Must be called after all singleton
	 * beans have been created. The events are published on a separate thread, like all
	 * later events, so that a listener that blocks does not delay startup.
	 */
	void publishEarly() {
		if (this.released.compareAndSet(false, true)) {
			DaemonThreads.create("submarine-cluster-early-events", this::sendEarly).start();
		}
	}

	private void sendEarly() {
		for (Object next = nextEarly(); next != null; next = nextEarly()) {
			send(next);
		}
	}

	private synchronized @Nullable Object nextEarly() {
		Object next = (this.early != null) ? this.early.poll() : null;
		if (next == null) {
			this.early = null;
		}
		return next;
	}

	/** Also catches errors, because all later events would otherwise remain queued. */
	private void send(Object event) {
		if (acceptsEvents()) {
			Callbacks.guard(() -> this.context.publishEvent(event),
					(ex) -> logger.atLevel(acceptsEvents() ? Level.ERROR : Level.DEBUG)
						.setCause(ex)
						.log("An application listener failed to handle the cluster event {}", event));
		}
	}

	/**
	 * Returns whether the context can still receive events. It cannot after a failed
	 * startup or during shutdown, because the listener beans are destroyed before the
	 * cluster is closed.
	 */
	private boolean acceptsEvents() {
		return this.context.isActive() && !this.context.isClosed();
	}

}
