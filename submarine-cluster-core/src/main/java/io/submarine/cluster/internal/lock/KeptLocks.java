package io.submarine.cluster.internal.lock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;

/**
 * The locks that cannot be released before a transaction has completed, because the next
 * holder could otherwise read the data before the commit. At the completion, the releases
 * start together, and the frame limits the wait for them.
 */
public final class KeptLocks implements Frame.Participant {

	/**
	 * The instances of the thread's transactions, including suspended ones. The list is
	 * concurrent, because a JTA transaction that times out completes on another thread.
	 */
	private static final ThreadLocal<List<KeptLocks>> OF_THREAD = ThreadLocal.withInitial(CopyOnWriteArrayList::new);

	private final List<KeptLocks> ofThread = OF_THREAD.get();

	private final Frame frame;

	private final Set<HeldLock> locks = new LinkedHashSet<>();

	/** The latest lock of each name, which can replace a lost one. */
	private final Map<HeldLock.Name, HeldLock> byName = new HashMap<>();

	private final List<Runnable> unlocks = new ArrayList<>();

	private KeptLocks(Frame frame) {
		this.frame = frame;
		this.ofThread.add(this);
	}

	/**
	 * Keeps an open lock for a transaction, on behalf of a reentrant wrapper.
	 * @param unlock runs at the completion, and can close the lock without waiting for
	 * the cluster
	 */
	public static void keep(Frame frame, ClusterLock lock, Runnable unlock) {
		of(frame).unlocks.add(unlock);
		if (lock instanceof HeldLock held) {
			keep(frame, held);
		}
	}

	static void keep(Frame frame, HeldLock lock) {
		KeptLocks kept = of(frame);
		if (kept.locks.add(lock)) {
			kept.byName.put(lock.name(), lock);
			lock.transactionJoined();
		}
	}

	private static KeptLocks of(Frame frame) {
		return frame.join(KeptLocks.class, () -> new KeptLocks(frame));
	}

	/**
	 * Returns whether a transaction of the current thread keeps a lock, as it still does
	 * during its {@code afterCommit} callbacks.
	 */
	static boolean isAnyKept() {
		return !OF_THREAD.get().isEmpty();
	}

	/** Returns whether a transaction of the current thread keeps a lock open. */
	static boolean holds(HeldLock.Name name) {
		return OF_THREAD.get()
			.stream()
			.map((kept) -> kept.byName.get(name))
			.anyMatch((lock) -> lock != null && lock.isHeld());
	}

	/**
	 * Opens and returns a lock that is closed, but that a transaction of the current
	 * thread keeps. The thread would otherwise wait for itself.
	 */
	static @Nullable HeldLock reopen(HeldLock.Name name) {
		for (KeptLocks kept : OF_THREAD.get()) {
			HeldLock lock = kept.byName.get(name);
			if (lock != null && lock.reopen()) {
				return lock;
			}
		}
		return null;
	}

	@Override
	public Frame.Phase phase() {
		return Frame.Phase.RELEASE;
	}

	@Override
	public void completed(Frame.Outcome outcome) {
		this.ofThread.remove(this);
		this.unlocks.forEach((unlock) -> Callbacks.logged(unlock).run());
		this.locks.forEach((lock) -> this.frame.awaitAtEnd(lock.transactionCompleted()));
	}

}
