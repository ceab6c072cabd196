package io.submarine.cluster.metadata;

import java.util.Objects;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * Where a watch begins, and the executor of its listener. Without options, a watch begins
 * with the present entries, which suits a local copy. For side effects, such as a mail
 * for each new entry, use {@link #fromNow()}. Immutable, and equal by content.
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
	 * Begins with the first change after the watch is opened.
	 * @return the option
	 */
	public static WatchOptions fromNow() {
		return new WatchOptions(NOW, null);
	}

	/**
	 * Begins with the first change after a revision: that of an earlier watch, or of a
	 * read. A revision that the cluster has not reached is taken for one of replaced
	 * data: the watch begins with a {@link io.submarine.cluster.FeedGap}.
	 * @param revision the last known revision; 0 for all changes that the cluster still
	 * keeps
	 * @return the option
	 */
	public static WatchOptions after(long revision) {
		if (revision < 0) {
			throw new IllegalArgumentException("revision %s is negative".formatted(revision));
		}
		return new WatchOptions(revision, null);
	}

	/**
	 * Calls the listener on an executor of the application instead of the few threads
	 * that all listeners share. If the executor rejects a task, the watch ends with a
	 * warning. It must not discard tasks silently.
	 * @param executor runs the listener, one call at a time
	 * @return the option
	 */
	public static WatchOptions executor(Executor executor) {
		return new WatchOptions(PRESENT, executor);
	}

	/**
	 * Combines options, for implementations of watches.
	 * @param options the options
	 * @return one object with all of the options
	 * @throws IllegalArgumentException if more than one option says where to begin
	 */
	public static WatchOptions of(WatchOptions... options) {
		long after = PRESENT;
		Executor executor = null;
		for (WatchOptions one : options) {
			if (after != PRESENT && one.after != PRESENT) {
				throw new IllegalArgumentException("fromNow() and after() cannot be combined");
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
	 * Where to begin, for implementations of watches.
	 * @return the last known revision; negative to begin now
	 */
	public long revision() {
		return this.after;
	}

	/**
	 * The executor of the listener, for implementations of watches.
	 * @param otherwise the executor if the options have none
	 * @return the executor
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
