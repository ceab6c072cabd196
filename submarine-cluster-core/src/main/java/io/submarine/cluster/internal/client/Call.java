package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.protocol.LinkException;
import org.jspecify.annotations.Nullable;

/**
 * Base class for a request in flight. A call has a deadline and completes exactly once,
 * although it may be sent several times. What happens after a failed attempt depends on
 * the type of request:
 * <ul>
 * <li>A write is resent to the leader, in its original order and with the same request
 * number ({@link WriteDispatcher}).
 * <li>A read is retried on another server ({@link Reads}).
 * <li>A lease renewal is included in the next keep-alive message ({@link KeepAlives}).
 * <li>An internal request of the client engine is not retried ({@link EngineCall}).
 * </ul>
 *
 * @param <T> the type of the response
 */
abstract class Call<T> {

	final ClientThread thread;

	final Duration limit;

	final long begin;

	final long deadline;

	final CompletableFuture<T> result = new CompletableFuture<>();

	/**
	 * The connection failure that prevented the latest attempt from getting a response,
	 * if any.
	 */
	volatile @Nullable LinkException failure;

	Call(ClientThread thread, Duration limit) {
		this.thread = thread;
		this.limit = limit;
		this.begin = thread.nanoTime();
		this.deadline = this.begin + limit.toNanos();
	}

	/**
	 * Returns the time until the deadline in milliseconds, for the timeout field of a
	 * request. The result is at least 1.
	 */
	final int remainingMillis() {
		return Math.clamp((this.deadline - this.thread.nanoTime()) / 1_000_000, 1, Integer.MAX_VALUE);
	}

	/**
	 * Completes the call with a response. Returns {@code false} if the call was already
	 * completed.
	 */
	final boolean complete(T answer) {
		boolean first = this.result.complete(answer);
		this.thread.remove(this);
		return first;
	}

	/**
	 * Completes the call with an exception. Returns {@code false} if the call was already
	 * completed.
	 */
	final boolean fail(RuntimeException why) {
		boolean first = this.result.completeExceptionally(why);
		this.thread.remove(this);
		return first;
	}

	/**
	 * Returns the time by which the deadline is currently extended. A deadline that the
	 * application has chosen is never extended.
	 */
	long extensionNanos() {
		return 0;
	}

	/**
	 * Called on the client thread when the call's deadline has passed.
	 */
	abstract void expired();

	/**
	 * Called when the client stops while this call is still pending.
	 */
	abstract void stopped();

	/**
	 * Called on the client thread every few milliseconds while the call is pending, so
	 * that subclasses can react to a slow response.
	 */
	void waits(long now) {
	}

	/**
	 * Returns a hash code based on the call's start time. Timeout checks visit the calls
	 * in hash order, and deterministic simulation tests must be able to reproduce that
	 * order. The identity hash code would differ between test runs.
	 */
	@Override
	public final int hashCode() {
		return Long.hashCode(this.begin);
	}

	@Override
	public final boolean equals(@Nullable Object other) {
		return this == other;
	}

}
