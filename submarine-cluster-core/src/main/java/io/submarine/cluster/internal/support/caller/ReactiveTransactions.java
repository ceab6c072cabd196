package io.submarine.cluster.internal.support.caller;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.TransactionExecution;

/**
 * Tracks the open reactive transactions of this JVM. A reactive transaction is stored in
 * the subscriber's context, which an ordinary method cannot access. Such a method can
 * therefore only find out which transactions it might be part of. Thread-safe.
 */
public final class ReactiveTransactions {

	/** The reason why a call is refused if {@link #mayIncludeCaller()} is true. */
	public static final String REFUSAL = "the call may belong to a reactive transaction, whose commit the library "
			+ "cannot wait for. Make the call outside the transaction or after its commit, and confirm that "
			+ "by calling immediately() first.";

	private static final int MAX_TASKS = 1_000;

	/** The applications that have a reactive transaction manager. */
	private static final Set<Object> APPLICATIONS = ConcurrentHashMap.newKeySet();

	/**
	 * The keys are weak, because Spring does not report the end of a transaction whose
	 * commit is canceled.
	 */
	@GuardedBy("itself")
	private static final Map<TransactionExecution, Waiting> OPEN = new WeakHashMap<>();

	/** The last result of {@link #whenOpenOnesEnd()}, while it is valid. */
	@GuardedBy("OPEN")
	private static @Nullable CompletableFuture<?> allEnded;

	private ReactiveTransactions() {
	}

	public static void enableFor(Object application) {
		APPLICATIONS.add(application);
	}

	public static void disableFor(Object application) {
		APPLICATIONS.remove(application);
	}

	/**
	 * Returns whether the calling code could be part of a reactive transaction. On a
	 * non-blocking thread, the result does not depend on whether a transaction is open,
	 * because a call would then be refused only under load, and never in a test.
	 */
	public static boolean mayIncludeCaller() {
		return !APPLICATIONS.isEmpty() && (CallingThread.isNonBlocking() || isAnyOpen())
				&& CurrentTransaction.frame() == null;
	}

	/**
	 * Returns a future that completes when all transactions that are open now have ended.
	 * The caller needs a timeout, because Spring does not report every end.
	 * @return {@code null} unless the thread is non-blocking and a transaction is open
	 */
	public static @Nullable CompletableFuture<?> whenOpenOnesEnd() {
		if (APPLICATIONS.isEmpty() || !CallingThread.isNonBlocking()) {
			return null;
		}
		closeCompleted();
		synchronized (OPEN) {
			if (allEnded == null && !OPEN.isEmpty()) {
				allEnded = CompletableFuture
					.allOf(OPEN.values().stream().map(Waiting::ended).toArray(CompletableFuture<?>[]::new));
			}
			return OPEN.isEmpty() ? null : allEnded;
		}
	}

	public static void opened(TransactionExecution transaction) {
		synchronized (OPEN) {
			OPEN.put(transaction, new Waiting(new LinkedHashSet<>(), new CompletableFuture<>()));
			allEnded = null;
		}
	}

	public static void closed(TransactionExecution transaction, boolean committed) {
		Waiting waiting;
		synchronized (OPEN) {
			waiting = OPEN.remove(transaction);
			allEnded = null;
		}
		if (waiting != null) {
			try {
				waiting.tasks().forEach((task) -> task.accept(committed));
			}
			finally {
				waiting.ended().complete(null);
			}
		}
	}

	public static boolean isAnyOpen() {
		synchronized (OPEN) {
			if (OPEN.isEmpty()) {
				return false;
			}
			for (TransactionExecution transaction : OPEN.keySet()) {
				if (!transaction.isCompleted()) {
					return true;
				}
			}
		}
		closeCompleted();
		return false;
	}

	/** Spring skips its listeners if an {@code afterCommit} callback fails. */
	private static void closeCompleted() {
		List<TransactionExecution> completed;
		synchronized (OPEN) {
			completed = OPEN.keySet().stream().filter(TransactionExecution::isCompleted).toList();
		}
		completed.forEach((transaction) -> closed(transaction, false));
	}

	/**
	 * Runs a non-blocking task after each transaction that is open now, and passes it
	 * whether the transaction was committed. Equal tasks run only once for each
	 * transaction.
	 * @param overflow replaces the task for a transaction that has too many tasks
	 */
	public static void afterEach(Consumer<Boolean> task, Consumer<Boolean> overflow) {
		synchronized (OPEN) {
			OPEN.values().forEach((each) -> each.tasks().add((each.tasks().size() < MAX_TASKS) ? task : overflow));
		}
	}

	/** What waits for the end of one transaction. */
	private record Waiting(Set<Consumer<Boolean>> tasks, CompletableFuture<@Nullable Void> ended) {
	}

}
