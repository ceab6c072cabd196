package io.submarine.cluster.event;

import org.springframework.context.Lifecycle;

/** Starts and stops single listeners. Thread-safe. */
public interface ClusterEventListenerRegistry {

	/**
	 * Finds a listener, which can then be stopped and started.
	 * <p>
	 * A stopped listener misses nothing: it continues at its position when it is started.
	 * {@code stop()} waits for the call in progress up to the shutdown limit, then
	 * interrupts it. That event is repeated after the next start.
	 * @param id the {@link ClusterEventListener#id() id} of the listener
	 * @return the listener
	 * @throws IllegalArgumentException if there is no listener with this id
	 */
	Lifecycle get(String id);

}
