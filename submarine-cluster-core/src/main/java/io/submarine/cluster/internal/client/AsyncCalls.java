package io.submarine.cluster.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;

/**
 * Creates the futures that the asynchronous API returns to application code. These
 * futures complete on the callback executor instead of an engine thread, and they fail
 * with the original exception instead of a wrapper such as {@code CompletionException}.
 */
public final class AsyncCalls {

	private final Executor callbacks;

	public AsyncCalls(Executor callbacks) {
		this.callbacks = callbacks;
	}

	/**
	 * Starts a request. If the request throws a {@link ClusterException} before it is
	 * sent, returns a failed future instead of throwing.
	 */
	public <R> CompletableFuture<R> start(Supplier<CompletableFuture<R>> request) {
		try {
			return request.get();
		}
		catch (ClusterException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	public <R> CompletableFuture<R> chain(ReplyReader<?, R> call) {
		return call.toFuture(this.callbacks);
	}

}
