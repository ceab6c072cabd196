package io.submarine.cluster.event;

import org.springframework.context.Lifecycle;

/**
 * Provides access to individual {@link ClusterEventListener} listeners so that you can
 * start and stop them. Implementations are thread-safe.
 */
public interface ClusterEventListenerRegistry {

	/**
	 * Returns the listener with the given ID as a {@link Lifecycle} that you can stop and
	 * start.
	 * <p>
	 * Stopping a listener does not discard events, because the listener resumes from its
	 * previous position when it is started again. {@code stop()} waits for a call that is
	 * in progress, up to the listener shutdown timeout (5 seconds by default), and then
	 * interrupts the call. The interrupted event is redelivered when the listener is next
	 * started.
	 * @param id the {@link ClusterEventListener#id() ID} of the listener
	 * @return the listener
	 * @throws IllegalArgumentException if no listener has the given ID
	 */
	Lifecycle get(String id);

}
