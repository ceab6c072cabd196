package io.submarine.cluster.metadata;

import java.util.Objects;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * Options that control where a watch starts and which executor calls its listener.
 * <p>
 * By default, a watch first delivers the existing entries, which is suitable for
 * maintaining a local copy. If the listener has side effects, such as sending an email
 * for each new entry, use {@link #fromNow()} instead. Options are immutable and are
 * compared by value.
 */
public final class WatchOptions {

	private static final long PRESENT = -1;

	private static final long NOW = -2;

	private final long after;

	private final @Nullable Executor executor;

	private WatchOptions(long after, @Nullable Executor executor) {
		this.after = after;
		this.executor = executor;
	}

	/**
	 * Starts the watch with the first change that occurs after the watch is opened.
	 * Existing entries are not delivered.
	 * @return the option
	 */
	public static WatchOptions fromNow() {
		return new WatchOptions(NOW, null);
	}

	/**
	 * Starts the watch with the first change after the given revision. The revision
	 * typically comes from an earlier {@linkplain Watch#revision() watch} or
	 * {@linkplain MetadataList#revision() read}.
	 * <p>
	 * If the revision is higher than the cluster's current revision, the watch assumes
	 * that the cluster's data has been replaced since, and first reports a
	 * {@link io.submarine.cluster.FeedGap}.
	 * @param revision the last revision that the caller has seen, or 0 to receive all
	 * changes that the cluster still retains
	 * @return the option
	 * @throws IllegalArgumentException if the revision is negative
	 */
	public static WatchOptions after(long revision) {
		if (revision < 0) {
			throw new IllegalArgumentException("The revision must not be negative, but is %s".formatted(revision));
		}
		return new WatchOptions(revision, null);
	}

	/**
	 * Calls the listener on the given executor instead of the small thread pool that all
	 * listeners share. The listener is still called for one item or batch at a time.
	 * <p>
	 * If the executor rejects a task, the watch is closed and a warning is logged. The
	 * executor must not discard tasks silently. If the executor cannot start a thread,
	 * the listener is called on one of the library's callback threads instead.
	 * @param executor the executor that calls the listener
	 * @return the option
	 */
	public static WatchOptions executor(Executor executor) {
		return new WatchOptions(PRESENT, executor);
	}

	/**
	 * Merges several options into one. This method is intended for code that implements
	 * watches.
	 * @param options the options to merge
	 * @return a single object that contains all given options
	 * @throws IllegalArgumentException if more than one option specifies where the watch
	 * starts
	 */
	public static WatchOptions of(WatchOptions... options) {
		long after = PRESENT;
		Executor executor = null;
		for (WatchOptions one : options) {
			if (after != PRESENT && one.after != PRESENT) {
				throw new IllegalArgumentException(
						"A watch can have only one starting position, but WatchOptions.fromNow() or "
								+ "WatchOptions.after() was passed more than once");
			}
			after = (one.after != PRESENT) ? one.after : after;
			executor = (one.executor != null) ? one.executor : executor;
		}
		return new WatchOptions(after, executor);
	}

	boolean beginsWithPresent() {
		return this.after == PRESENT;
	}

	/**
	 * Returns the revision after which the watch starts. This method is intended for code
	 * that implements watches.
	 * @return the revision passed to {@link #after}, or a negative number if the watch
	 * starts at the cluster's current revision
	 */
	public long revision() {
		return this.after;
	}

	/**
	 * Returns the configured executor, or the given default if there is none. This method
	 * is intended for code that implements watches.
	 * @param otherwise the executor to return if these options do not specify one
	 * @return the executor that calls the listener
	 */
	public Executor executorOr(Executor otherwise) {
		return (this.executor != null) ? this.executor : otherwise;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof WatchOptions that && this.after == that.after
				&& Objects.equals(this.executor, that.executor);
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.after, this.executor);
	}

}
