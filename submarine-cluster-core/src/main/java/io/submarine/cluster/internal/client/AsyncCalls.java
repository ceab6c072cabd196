package io.submarine.cluster.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;

/**
 * Gives users futures that complete on threads for user code, and that fail with the
 * failure itself, not with a wrapper of it.
 */
public final class AsyncCalls {

	private final Executor callbacks;

	public AsyncCalls(Executor callbacks) {
		this.callbacks = callbacks;
	}

	/** Makes a request. If it fails before it is sent, the future fails. */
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

	/** Makes another request from the result of the first. */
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
