package io.submarine.cluster.internal.integration.cache;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import org.jspecify.annotations.Nullable;

/**
 * The corrections of caches that wait for the end of one transaction. Each correction
 * learns whether the transaction was committed without a later rollback to a savepoint.
 */
final class PendingCorrections implements Frame.Participant {

	private final Frame frame;

	private final List<Correction> corrections = new ArrayList<>();

	/** The caches and keys that the transaction has changed. */
	private final Set<Changed> changed = new HashSet<>();

	/** How many corrections were added before the last rollback to a savepoint. */
	private int undone;

	private PendingCorrections(Frame frame) {
		this.frame = frame;
	}

	/**
	 * Corrects the local cache after the current transaction, if there is one. After a
	 * commit, the task runs before the transaction's events are sent, and again after a
	 * transaction-aware cache has applied its changes in {@code afterCommit}.
	 */
	static void locally(Consumer<Boolean> task) {
		add(CurrentTransaction.frameOrScope(), new Correction(task, true));
	}

	/** Runs a task once after the current transaction, if there is one. */
	static void once(Consumer<Boolean> task) {
		add(CurrentTransaction.frameOrScope(), new Correction(task, false));
	}

	/** Records that the current transaction has changed a key, or all keys for null. */
	static void changed(String cache, @Nullable Object key) {
		Frame frame = CurrentTransaction.frame();
		if (frame != null) {
			of(frame).changed.add(new Changed(cache, key));
		}
	}

	/** Returns whether the current transaction has changed a key. */
	static boolean hasChanged(String cache, Object key) {
		Frame frame = CurrentTransaction.frame();
		return frame != null && frame.joined(PendingCorrections.class) instanceof PendingCorrections pending
				&& (pending.changed.contains(new Changed(cache, key))
						|| pending.changed.contains(new Changed(cache, null)));
	}

	private static PendingCorrections of(Frame frame) {
		return frame.join(PendingCorrections.class, () -> new PendingCorrections(frame));
	}

	private static void add(@Nullable Frame frame, Correction correction) {
		if (frame != null) {
			of(frame).corrections.add(correction);
		}
	}

	@Override
	public Frame.Phase phase() {
		return Frame.Phase.EVICT;
	}

	@Override
	public void savepointRolledBack() {
		this.undone = this.corrections.size();
	}

	@Override
	public void completed(Frame.Outcome outcome) {
		boolean callbacksFollow = this.frame.equals(CurrentTransaction.frameOrScope());
		for (int i = 0; i < this.corrections.size(); i++) {
			Consumer<Boolean> task = this.corrections.get(i).task();
			boolean committed = outcome == Frame.Outcome.COMMITTED && i >= this.undone;
			if (callbacksFollow && this.corrections.get(i).repeated()) {
				add(this.frame, new Correction((ignored) -> task.accept(committed), false));
			}
			// One failing cache must not leave stale values in other caches.
			Callbacks.logged(() -> task.accept(committed)).run();
		}
	}

	private record Changed(String cache, @Nullable Object key) {

	}

	private record Correction(Consumer<Boolean> task, boolean repeated) {
	}

}
