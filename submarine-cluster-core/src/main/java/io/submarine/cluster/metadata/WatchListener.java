package io.submarine.cluster.metadata;

import java.util.List;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.support.ListenerNames;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Callback interface for receiving the changes or events of a {@link Watch}. Items are
 * delivered in revision order, and the listener is never called concurrently for the same
 * watch.
 * <p>
 * A listener is allowed to block and to call the cluster. The watch does not fetch
 * further items until the listener returns. By default, however, all watches share a
 * limited thread pool. If listeners block all of its threads, no other watch that uses
 * the pool receives items, and a warning is logged after 5 seconds. To avoid this, give a
 * listener that blocks a {@linkplain WatchOptions#executor dedicated executor}.
 *
 * @param <E> the item type, which is either a change or an event
 */
@FunctionalInterface
public interface WatchListener<E> {

	/**
	 * Called for each change or event.
	 * @param item the change or event
	 */
	void onNext(E item);

	/**
	 * Called with all items of one transaction, so that you can process them together.
	 * <p>
	 * The default implementation calls {@link #onNext} for each item and passes any
	 * exception to {@link #onError} before it continues with the next item. If you
	 * override this method and it throws an exception, the entire batch is considered
	 * processed and is not delivered again.
	 * @param items the changes or events, never empty
	 */
	default void onBatch(List<E> items) {
		items.forEach((item) -> Callbacks.guard(() -> onNext(item), (error) -> {
			// The watch has already reported a value that cannot be deserialized.
			if (!(item instanceof MetadataChange<?> change && error.equals(change.unreadable()))) {
				report(error);
			}
		}));
	}

	/**
	 * Called when the watch has missed changes, before any change that follows the gap is
	 * delivered. A gap occurs if the watch was disconnected for so long that the cluster
	 * no longer retains the missed changes, or if the cluster's data was replaced. A
	 * subscriber to events also has a gap if an event cannot be deserialized. The default
	 * implementation logs a warning.
	 * <p>
	 * This method is called only for watches opened with {@link WatchOptions#fromNow()}
	 * or {@link WatchOptions#after}. A watch that started with the existing entries
	 * recovers automatically by reloading the entries and delivering the differences. If
	 * the data was replaced, such a watch delivers every entry again.
	 * @param gap the revisions that were missed, and the cause
	 */
	default void onGap(FeedGap gap) {
		logger().warn("The listener {} has missed {}. Data that the listener maintains may be out of date. "
				+ "Override WatchListener.onGap() to reload the data when this happens.", name(), gap);
	}

	/**
	 * Called if this listener throws an exception, or if a value cannot be deserialized
	 * to the watched type. The failed change is not delivered again, and the watch
	 * continues with the next change. The default implementation logs the error.
	 * @param error the exception that occurred
	 */
	default void onError(Throwable error) {
		logger().error("The listener {} could not process a change or an event, which is not retried. The listener "
				+ "continues with the next one.", name(), error);
	}

	private void report(Throwable error) {
		Callbacks.guard(() -> onError(error),
				(ex) -> logger().error(
						"The onError method of the listener {} threw an exception. The listener continues with "
								+ "the next change or event. The error being handled was: {}",
						name(), error.toString(), ex));
	}

	private String name() {
		return ListenerNames.of(this);
	}

	private static Logger logger() {
		return Loggers.get(WatchListener.class);
	}

}
