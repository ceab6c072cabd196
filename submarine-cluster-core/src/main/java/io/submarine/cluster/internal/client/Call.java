package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.protocol.LinkException;
import org.jspecify.annotations.Nullable;

/**
 * A request in flight: its time limit and its one outcome. It may be sent several times.
 * The kind of request decides what follows a failed attempt:
 * <ul>
 * <li>a write is sent to the leader again, in its order and under its number
 * ({@link WriteDispatcher});
 * <li>a read is sent to another server ({@link Reads});
 * <li>a renewal of leases travels with the next message ({@link KeepAlives});
 * <li>a question of the engine itself is not repeated ({@link EngineCall}).
 * </ul>
 *
 * @param <T> the answer
 */
abstract class Call<T> {

	final ClientThread thread;

	final Duration limit;

	final long begin;

	final long deadline;

	final CompletableFuture<T> result = new CompletableFuture<>();

	/** Why the latest attempt has no answer. */
	volatile @Nullable LinkException failure;

	Call(ClientThread thread, Duration limit) {
		this.thread = thread;
		this.limit = limit;
		this.begin = thread.nanoTime();
		this.deadline = this.begin + limit.toNanos();
	}

	/** The remaining time, at least 1, as requests carry it. */
	final int remainingMillis() {
		return (int) Math.max(1, Math.min(Integer.MAX_VALUE, (this.deadline - this.thread.nanoTime()) / 1_000_000));
	}

	/** Returns false if it had an outcome already. */
	final boolean complete(T answer) {
		boolean first = this.result.complete(answer);
		this.thread.remove(this);
		return first;
	}

	/** Returns false if it had an outcome already. */
	final boolean fail(RuntimeException why) {
		boolean first = this.result.completeExceptionally(why);
		this.thread.remove(this);
		return first;
	}

	/** Its time is up. Called on the client's thread. */
	abstract void expired();

	/** The client stops. */
	abstract void stopped();

	/** It has no outcome yet. Called on the client's thread, every few milliseconds. */
	void waits(long now) {
	}

	/**
	 * Not the identity's, which differs from run to run: calls are swept in the order of
	 * their hash codes, and a simulation must replay that order.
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
