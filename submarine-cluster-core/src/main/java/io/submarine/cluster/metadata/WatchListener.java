package io.submarine.cluster.metadata;

import java.util.List;

import io.submarine.cluster.FeedGap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the changes or events of a watch in the order of their revisions, one call at
 * a time. It may block and call the cluster. Meanwhile, nothing further is fetched. All
 * watches share a few threads, unless they have {@link WatchOptions#executor their own
 * executor}. While all of these block, no other watch is called; a warning is logged
 * after 5 seconds.
 *
 * @param <E> the type of the items: changes or events
 */
@FunctionalInterface
public interface WatchListener<E> {

	/**
	 * Receives one item.
	 * @param item the change or event
	 */
	void onNext(E item);

	/**
	 * Receives the items of one transaction together. The default implementation calls
	 * {@link #onNext} for each, and {@link #onError} for each that throws. If another
	 * implementation throws, the whole batch counts as handled.
	 * @param items the items, at least one
	 */
	default void onBatch(List<E> items) {
		items.forEach((item) -> {
			try {
				onNext(item);
			}
			catch (Throwable ex) {
				report(ex);
			}
		});
	}

	/**
	 * Changes were missed, because this watch was disconnected for longer than the
	 * cluster keeps them, or because the data of the cluster was replaced. Called before
	 * the changes that follow the gap, and only for a watch that began with
	 * {@link WatchOptions#fromNow()} or {@link WatchOptions#after}. Any other watch reads
	 * the entries again and reports the differences; of replaced data, it reports every
	 * entry. The default implementation logs a warning.
	 * @param gap the revisions that were missed
	 */
	default void onGap(FeedGap gap) {
		logger().warn(
				"{} missed revisions {} to {}, which the cluster no longer keeps. Its data may be"
						+ " outdated: override onGap to read again",
				getClass().getName(), gap.fromRevision(), gap.toRevision());
	}

	/**
	 * This listener threw an exception, or a value is not of the watched type. The watch
	 * continues with the next change, and does not repeat this one. The default
	 * implementation logs the error.
	 * @param error the exception
	 */
	default void onError(Throwable error) {
		logger().error("{} failed. Its watch continues with the next change", getClass().getName(), error);
	}

	private void report(Throwable error) {
		try {
			onError(error);
		}
		catch (Throwable ex) {
			logger().error("The error handler of {} failed on {}. Its watch continues", getClass().getName(),
					error.toString(), ex);
		}
	}

	private static Logger logger() {
		return LoggerFactory.getLogger(WatchListener.class);
	}

}
