package io.submarine.cluster.internal.client;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import org.jspecify.annotations.Nullable;

/**
 * Converts the reply to a request into a result once the reply arrives. A blocking caller
 * uses {@link #await}, and an asynchronous caller uses {@link #toFuture}. The conversion
 * may run application code, so it runs on the calling thread or on the callback executor,
 * never on an engine thread.
 *
 * @param <P> the type of the reply
 * @param <R> the type of the result that the reply is converted to
 */
public final class ReplyReader<P, R> {

	private final String what;

	private final boolean write;

	private final CompletableFuture<P> reply;

	private final Function<? super P, ? extends R> reader;

	private final @Nullable ObservedReply<?> observed;

	private ReplyReader(String what, boolean write, CompletableFuture<P> reply,
			Function<? super P, ? extends R> reader) {
		this(what, write, reply, reader, (reply instanceof ObservedReply<P> observed) ? observed : null);
	}

	private ReplyReader(String what, boolean write, CompletableFuture<P> reply, Function<? super P, ? extends R> reader,
			@Nullable ObservedReply<?> observed) {
		this.observed = observed;
		this.what = what;
		this.write = write;
		this.reply = reply;
		this.reader = reader;
	}

	/**
	 * Creates a reader for the reply to a write.
	 * @param what a description of the operation for error messages
	 * @param reply the pending reply, which completes on an engine thread
	 * @param reader the function that converts the reply to the result
	 * @param <P> the type of the reply
	 * @param <R> the type of the result
	 * @return the reader
	 */
	public static <P, R> ReplyReader<P, R> ofWrite(String what, CompletableFuture<P> reply,
			Function<? super P, ? extends R> reader) {
		return new ReplyReader<>(what, true, reply, reader);
	}

	/**
	 * Creates a reader for the reply to a read.
	 * @param what a description of the operation for error messages
	 * @param reply the pending reply, which completes on an engine thread
	 * @param reader the function that converts the reply to the result
	 * @param <P> the type of the reply
	 * @param <R> the type of the result
	 * @return the reader
	 */
	public static <P, R> ReplyReader<P, R> ofRead(String what, CompletableFuture<P> reply,
			Function<? super P, ? extends R> reader) {
		return new ReplyReader<>(what, false, reply, reader);
	}

	/**
	 * Returns a reader that applies a further conversion to the result.
	 * @param next the conversion to apply
	 * @param <S> the type of the converted result
	 * @return a new reader for the same reply
	 */
	public <S> ReplyReader<P, S> map(Function<? super R, ? extends S> next) {
		return new ReplyReader<>(this.what, this.write, this.reply, this.reader.andThen(next), this.observed);
	}

	/**
	 * Returns a reader for an operation that continues internally after this reply. The
	 * returned reader takes over stopping the observation, so that no application code
	 * runs on the given executor.
	 * @param what a description of the whole operation for error messages
	 * @param executor the internal executor on which this reply is converted
	 * @param rest continues the operation with the future for this reader's result
	 * @param <S> the type of the result of the whole operation
	 * @return the reader for the whole operation
	 */
	public <S> ReplyReader<S, S> continueWith(String what, Executor executor,
			Function<CompletableFuture<R>, CompletableFuture<S>> rest) {
		CompletableFuture<R> first = new ReplyReader<P, R>(this.what, this.write, this.reply, this.reader, null)
			.toFuture(executor);
		return new ReplyReader<>(what, this.write, rest.apply(first), Function.identity(), this.observed);
	}

	/**
	 * Blocks until the reply arrives, and converts it on the calling thread.
	 * @return the result
	 * @throws ClusterException if the request fails or the calling thread is interrupted.
	 * After an interrupt, the outcome of a write is unknown
	 */
	public R await() {
		try {
			return this.reader.apply(awaitReply());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw interrupted(ex);
		}
		catch (ExecutionException ex) {
			throw withCaller(ex.getCause());
		}
	}

	private P awaitReply() throws InterruptedException, ExecutionException {
		try {
			return this.reply.get();
		}
		finally {
			stopObservation();
		}
	}

	private void stopObservation() {
		if (this.observed != null) {
			this.observed.stopObservation();
		}
	}

	/**
	 * Converts the reply asynchronously on the given executor.
	 * @param executor runs the conversion and any dependent stages; must not reject tasks
	 * @return a future that completes with the result, or fails with the exception from
	 * the request or the conversion
	 */
	public CompletableFuture<R> toFuture(Executor executor) {
		CompletableFuture<R> result = new CompletableFuture<>();
		var _ = this.reply.whenComplete(Callbacks.logged((value, failure) -> executor.execute(() -> {
			try {
				stopObservation();
				if (failure != null) {
					result.completeExceptionally(Callbacks.unwrap(failure));
				}
				else {
					result.complete(this.reader.apply(value));
				}
			}
			catch (Throwable ex) {
				result.completeExceptionally(ex);
			}
		})));
		return result;
	}

	/**
	 * Starts a request of the asynchronous API. If the request throws a
	 * {@link ClusterException} before it is sent, returns a failed future instead of
	 * throwing.
	 */
	public static <R> CompletableFuture<R> startAsync(Supplier<CompletableFuture<R>> request) {
		try {
			return request.get();
		}
		catch (ClusterException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private ClusterException interrupted(InterruptedException ex) {
		return this.write
				? ExceptionTranslator.unknown(this.what, "the thread was interrupted while waiting for the response",
						null, ex)
				: new ReadFailedException(
						this.what + " failed: the thread was interrupted while waiting for the response", ex);
	}

	// The exception was created on an engine thread. Append the caller's stack frames so
	// that the stack trace also shows where the request was made.
	private static RuntimeException withCaller(@Nullable Throwable failure) {
		if (!(failure instanceof RuntimeException exception)) {
			return new IllegalStateException(failure);
		}
		StackTraceElement[] caller = new Throwable().getStackTrace();
		exception.setStackTrace(
				Stream.of(exception.getStackTrace(), caller).flatMap(Arrays::stream).toArray(StackTraceElement[]::new));
		return exception;
	}

}
