package io.submarine.cluster.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

import io.submarine.cluster.internal.support.concurrent.Callbacks;
import org.jspecify.annotations.Nullable;

/**
 * A reply whose observation still has to be stopped. Stopping an observation calls the
 * application's handlers, which must not run on the engine thread that delivers the
 * reply. The {@link ReplyReader} therefore stops the observation on the thread that
 * converts the reply, which costs no additional handoff between threads. The observation
 * is never stopped if the reply is not passed to a {@code ReplyReader}.
 *
 * @param <P> the type of the reply
 */
public final class ObservedReply<P> extends CompletableFuture<P> {

	private final BiConsumer<P, @Nullable Throwable> stop;

	private final Executor callbacks;

	/**
	 * Creates a future that completes like the given reply.
	 * @param stop stops the observation with the reply or the failure
	 * @param callbacks runs {@code stop} if the caller has stopped waiting for the reply
	 */
	public ObservedReply(CompletableFuture<P> reply, BiConsumer<P, @Nullable Throwable> stop, Executor callbacks) {
		this.stop = stop;
		this.callbacks = callbacks;
		var _ = reply.whenComplete(Callbacks.completing(this));
	}

	/**
	 * Stops the observation on the calling thread, or later on a callback thread if the
	 * reply has not arrived yet. A failure of a handler does not affect the reply.
	 */
	void stopObservation() {
		var _ = isDone() ? whenComplete(this.stop) : whenCompleteAsync(this.stop, this.callbacks);
	}

}
