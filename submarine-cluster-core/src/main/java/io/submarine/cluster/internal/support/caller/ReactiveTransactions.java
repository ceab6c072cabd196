package io.submarine.cluster.internal.support.caller;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Tracks the open reactive transactions of this JVM. A reactive transaction is stored in
 * the subscriber's context, which an ordinary method cannot access. Such a method can
 * therefore only find out which transactions it might be part of. Thread-safe.
 */
public final class ReactiveTransactions {

	/** The reason why a call is refused if {@link #mayIncludeCaller()} is true. */
	public static final String REFUSAL = "reactive code made the call, and the library cannot wait for the commit of "
			+ "a reactive transaction. Make the call outside the transaction or after its commit, and confirm that "
			+ "by calling immediately() first.";

	private static final int MAX_TASKS = 1_000;

	private static final List<String> REACTIVE_PACKAGES = List.of("reactor.core.", "kotlin.coroutines.",
			"kotlinx.coroutines.");

	/** The applications that have a reactive transaction manager. */
	private static final Set<Object> APPLICATIONS = ConcurrentHashMap.newKeySet();

	/**
	 * The tasks to run after each transaction. The keys are weak, because Spring does not
	 * report the end of a transaction whose commit is canceled.
	 */
	@GuardedBy("itself")
	private static final Map<Object, Set<Consumer<Boolean>>> OPEN = new WeakHashMap<>();

	private ReactiveTransactions() {
	}

	public static void enableFor(Object application) {
		APPLICATIONS.add(application);
	}

	public static void disableFor(Object application) {
		APPLICATIONS.remove(application);
	}

	/**
	 * Returns whether the calling code could be part of a reactive transaction. The
	 * result does not depend on whether a transaction is open, because a call outside a
	 * transaction would then be refused only under load, and never in a test.
	 */
	public static boolean mayIncludeCaller() {
		return !APPLICATIONS.isEmpty() && StackWalker.getInstance()
			.walk((frames) -> frames.map(StackWalker.StackFrame::getClassName)
				.anyMatch((name) -> REACTIVE_PACKAGES.stream().anyMatch(name::startsWith)));
	}

	public static void opened(Object transaction) {
		synchronized (OPEN) {
			OPEN.put(transaction, new LinkedHashSet<>());
		}
	}

	public static void closed(Object transaction, boolean committed) {
		Set<Consumer<Boolean>> tasks;
		synchronized (OPEN) {
			tasks = OPEN.remove(transaction);
		}
		if (tasks != null) {
			tasks.forEach((task) -> task.accept(committed));
		}
	}

	public static boolean isAnyOpen() {
		synchronized (OPEN) {
			return !OPEN.isEmpty();
		}
	}

	/**
	 * Runs a non-blocking task after each transaction that is open now, and passes it
	 * whether the transaction was committed. Equal tasks run only once for each
	 * transaction.
	 * @param overflow replaces the task for a transaction that has too many tasks
	 */
	public static void afterEach(Consumer<Boolean> task, Consumer<Boolean> overflow) {
		synchronized (OPEN) {
			OPEN.values().forEach((tasks) -> tasks.add((tasks.size() < MAX_TASKS) ? task : overflow));
		}
	}

}
