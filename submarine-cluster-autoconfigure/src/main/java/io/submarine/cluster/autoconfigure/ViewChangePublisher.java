package io.submarine.cluster.autoconfigure;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;

import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.stats.LeaderChangedEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * Publishes what happens in clusters as application events. Beans may use a cluster while
 * they are created: events of that time are published once all listeners exist.
 */
final class ViewChangePublisher {

	private static final Logger logger = LoggerFactory.getLogger(ViewChangePublisher.class);

	private final ConfigurableApplicationContext context;

	/** Guarded by "this"; {@code null} once all beans are made. */
	private @Nullable Queue<Object> early = new ArrayDeque<>();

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

	/** To be called when all beans are made. */
	void publishEarly() {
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

	private void send(Object event) {
		if (!takesEvents()) {
			return;
		}
		try {
			this.context.publishEvent(event);
		}
		catch (RuntimeException ex) {
			logger.atLevel(takesEvents() ? Level.ERROR : Level.DEBUG)
				.setCause(ex)
				.log("An application listener failed on {}", event);
		}
	}

	/**
	 * Not after a failed start, nor while the application closes: the listeners' beans
	 * are destroyed before the cluster.
	 */
	private boolean takesEvents() {
		return this.context.isActive() && !this.context.isClosed();
	}

}
