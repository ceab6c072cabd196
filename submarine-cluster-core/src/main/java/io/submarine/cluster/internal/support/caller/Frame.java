package io.submarine.cluster.internal.support.caller;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds everything that waits for the end of one database transaction. Only the
 * transaction's thread may use a frame.
 * <p>
 * At the end, the frame runs the {@link Phase phases} in order. It logs their failures,
 * because a caller that received an exception would assume a rollback, and might repeat a
 * committed transaction.
 */
public final class Frame {

	/** The reason why an action was not added. */
	public static final String FULL = "its database transaction has reached the limit of 100,000 messages and events, "
			+ "or 32 MiB, that wait for the commit. Use smaller transactions.";

	private static final int MAX_ACTIONS = 100_000;

	private static final int MAX_BYTES = 32 << 20;

	/** The thread still occupies a database connection during this wait. */
	private static final long MAX_WAIT_MILLIS = 250;

	private static final Logger logger = Loggers.get(Frame.class);

	private final @Nullable Object manager;

	private final boolean readOnly;

	private final long begunNanos = Clock.SYSTEM.nanoTime();

	private final List<Action> actions = new ArrayList<>();

	private final Map<Object, Participant> participants = new LinkedHashMap<>();

	private final List<CompletableFuture<?>> awaited = new ArrayList<>();

	/** What had been collected when each savepoint was created. */
	private @Nullable IdentityHashMap<Object, Mark> savepoints;

	private long bytes;

	private boolean committing;

	Frame(@Nullable Object manager, boolean readOnly) {
		this.manager = manager;
		this.readOnly = readOnly;
	}

	/**
	 * Returns the transaction manager without its proxies, or {@code null} if the manager
	 * is not a bean.
	 */
	public @Nullable Object manager() {
		return this.manager;
	}

	/**
	 * Returns when the transaction began, or when it was first used if its manager is not
	 * a bean.
	 */
	public long begunNanos() {
		return this.begunNanos;
	}

	public boolean isReadOnly() {
		return this.readOnly;
	}

	/**
	 * Adds an action, which a rollback to an earlier savepoint removes. If the commit has
	 * already begun, as in a JPA entity listener, {@link Action#beforeCommit()} runs now.
	 * @param bytes the size of the message that the action holds
	 * @return {@code false} if the transaction is {@link #FULL}
	 */
	public boolean add(Action action, int bytes) {
		if (this.actions.size() >= MAX_ACTIONS || this.bytes + bytes > MAX_BYTES) {
			return false;
		}
		if (this.committing) {
			action.beforeCommit();
		}
		this.bytes += bytes;
		return this.actions.add(action);
	}

	/**
	 * Returns the participant with the given key, and creates it on first use. A
	 * participant that joins after the commit has begun misses its
	 * {@link Participant#beforeCommit()}.
	 */
	@SuppressWarnings("unchecked")
	public <T extends Participant> T join(Object key, Supplier<T> factory) {
		T participant = (T) this.participants.get(key);
		if (participant == null) {
			participant = factory.get();
			this.participants.put(key, participant);
		}
		return participant;
	}

	/** Returns the participant with the given key, if it has joined. */
	public @Nullable Participant joined(Object key) {
		return this.participants.get(key);
	}

	/**
	 * Makes the thread wait for a future after the last phase, at most for 250 ms for all
	 * such futures together.
	 */
	public void awaitAtEnd(CompletableFuture<?> future) {
		this.awaited.add(future);
	}

	void savepoint(Object savepoint) {
		if (this.savepoints == null) {
			this.savepoints = new IdentityHashMap<>();
		}
		this.savepoints.put(savepoint, new Mark(this.actions.size(), this.bytes));
	}

	void rollBackTo(Object savepoint) {
		// An unknown savepoint was created before this frame.
		Mark kept = (this.savepoints != null) ? this.savepoints.getOrDefault(savepoint, Mark.START) : Mark.START;
		this.actions.subList(Math.min(kept.actions(), this.actions.size()), this.actions.size()).clear();
		this.bytes = Math.min(kept.bytes(), this.bytes);
		this.participants.values().forEach(Participant::savepointRolledBack);
	}

	void beforeCommit() {
		this.committing = true;
		List<Action> earlier = List.copyOf(this.actions);
		List.copyOf(this.participants.values()).forEach(Participant::beforeCommit);
		earlier.forEach(Action::beforeCommit);
	}

	/**
	 * Runs the phases before {@link Phase#RELEASE}, so that the direct calls of the
	 * application's {@code afterCommit} callbacks cannot overtake the transaction's
	 * messages. The locks still protect those callbacks.
	 */
	void send(Outcome outcome) {
		complete(Phase.EVICT, outcome);
		complete(Phase.SEND, outcome);
		if (outcome != Outcome.ROLLED_BACK) {
			for (Action action : this.actions) {
				logFailure((outcome == Outcome.COMMITTED) ? action::committed : action::outcomeUnknown, outcome);
			}
		}
		this.actions.clear();
	}

	/** Runs everything that has not run yet. */
	void complete(Outcome outcome) {
		send(outcome);
		complete(Phase.RELEASE, outcome);
		if (!this.awaited.isEmpty() && !CallingThread.isNonBlocking()) {
			try {
				CompletableFuture.allOf(this.awaited.toArray(CompletableFuture<?>[]::new))
					.get(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
			catch (ExecutionException | TimeoutException ex) {
				logger.debug("A transaction has ended before the cluster confirmed the release of its locks", ex);
			}
		}
		this.awaited.clear();
		this.savepoints = null;
	}

	private void complete(Phase phase, Outcome outcome) {
		if (this.participants.isEmpty()) {
			return;
		}
		List<Participant> due = this.participants.values().stream().filter((each) -> each.phase() == phase).toList();
		this.participants.values().removeIf((each) -> each.phase() == phase);
		due.forEach((participant) -> logFailure(() -> participant.completed(outcome), outcome));
	}

	private static void logFailure(Runnable work, Outcome outcome) {
		try {
			work.run();
		}
		catch (RuntimeException | Error ex) {
			// The remaining work must run, or locks would stay held.
			logger.error("Failed to send a message, evict a cache entry or release a lock after a database "
					+ "transaction. The outcome of the transaction remains {}.", outcome, ex);
		}
	}

	/**
	 * Work that happens only if the transaction commits. Actions run in the order in
	 * which they were added, after the participants of {@link Phase#SEND}.
	 */
	public interface Action {

		/** Runs before the commit, and can throw an exception to cause a rollback. */
		default void beforeCommit() {
		}

		/** Performs the work, without waiting for the cluster. */
		void committed();

		/**
		 * Reports that the work is skipped although the transaction may have committed.
		 */
		void outcomeUnknown();

	}

	/** The state of one feature in a transaction, which learns every outcome. */
	public interface Participant {

		Phase phase();

		/**
		 * Runs once, after the application's callbacks, and can throw an exception to
		 * cause a rollback.
		 */
		default void beforeCommit() {
		}

		/** Reports that an unknown part of the work so far has been undone. */
		default void savepointRolledBack() {
		}

		/** Runs once, and must not wait for the cluster. */
		void completed(Outcome outcome);

	}

	/**
	 * The steps at the end of a transaction. In this order, event listeners and the next
	 * holder of a lock find no stale value in the local cache, and the next holder's
	 * events follow those of this transaction.
	 */
	public enum Phase {

		EVICT, SEND, RELEASE

	}

	/** How a transaction has ended. */
	public enum Outcome {

		COMMITTED, ROLLED_BACK, UNKNOWN

	}

	private record Mark(int actions, long bytes) {

		static final Mark START = new Mark(0, 0);

	}

}
