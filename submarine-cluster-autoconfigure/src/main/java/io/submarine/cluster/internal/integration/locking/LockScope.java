package io.submarine.cluster.internal.integration.locking;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * One running call of a reactive or suspending locked method. Scopes are stored in the
 * Reactor context, which Kotlin propagates through coroutines, so that nested calls can
 * reenter the lock. Unlike a thread, a context can be shared by concurrent calls and can
 * outlive the method. Nested calls therefore form a queue, and a closed scope cannot be
 * reentered. Thread-safe.
 */
final class LockScope {

	final ClusterLock lock;

	private final ClusterLocks locks;

	private final String name;

	@GuardedBy("this")
	private CompletableFuture<?> nestedCalls = CompletableFuture.completedFuture(true);

	private volatile boolean closed;

	LockScope(ClusterLocks locks, String name, ClusterLock lock) {
		this.locks = locks;
		this.name = name;
		this.lock = lock;
	}

	/**
	 * Returns the open scopes of a context, starting with the innermost.
	 */
	static List<LockScope> of(ContextView context) {
		return context.<List<LockScope>>getOrEmpty(LockScope.class)
			.orElse(List.of())
			.stream()
			.filter((scope) -> !scope.closed)
			.toList();
	}

	boolean isFor(ClusterLocks locks, String name) {
		return this.locks.equals(locks) && this.name.equals(name);
	}

	ContextView addTo(ContextView context) {
		List<LockScope> scopes = new ArrayList<>(of(context));
		scopes.addFirst(this);
		return Context.of(context).put(LockScope.class, scopes);
	}

	/**
	 * Queues a nested call, which must complete {@code finished} in every case. Returns a
	 * future that completes when the call may start, or null if this scope is closed or
	 * belongs to a different lock.
	 */
	synchronized @Nullable CompletableFuture<?> reenter(ClusterLocks locks, String name,
			CompletableFuture<?> finished) {
		if (this.closed || !isFor(locks, name)) {
			return null;
		}
		CompletableFuture<?> turn = this.nestedCalls.copy();
		this.nestedCalls = CompletableFuture.allOf(this.nestedCalls, finished);
		return turn;
	}

	/**
	 * Closes this scope, and returns a future that completes after all nested calls.
	 */
	synchronized CompletableFuture<?> close() {
		this.closed = true;
		return this.nestedCalls;
	}

}
