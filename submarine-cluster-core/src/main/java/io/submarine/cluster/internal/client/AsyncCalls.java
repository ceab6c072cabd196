package io.submarine.cluster.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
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

	/**
	 * Starts a second request with the result of the first one, and returns a future for
	 * the result of the second request.
	 */
	public <R, S> CompletableFuture<S> chain(ReplyReader<?, R> call, Function<R, CompletableFuture<S>> next) {
		CompletableFuture<S> result = new CompletableFuture<>();
		var unused = chain(call.map((answer) -> forward(next.apply(answer), result)))
			.exceptionally(result::completeExceptionally);
		return result;
	}

	private static <S> boolean forward(CompletableFuture<S> from, CompletableFuture<S> to) {
		var unused = from.whenComplete((value, failure) -> {
			if (failure != null) {
				to.completeExceptionally(failure);
			}
			else {
				to.complete(value);
			}
		});
		return true;
	}

}
