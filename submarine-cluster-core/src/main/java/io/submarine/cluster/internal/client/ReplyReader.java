package io.submarine.cluster.internal.client;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the reply to a request when it comes. A blocking caller waits for it with
 * {@link #await}; an asynchronous one gets a future. The function that reads the reply
 * may run user code. So it runs on the caller's thread or on one for user code, never on
 * the engine's.
 *
 * @param <P> the reply
 * @param <R> the result that is read from it
 */
public final class ReplyReader<P, R> {

	private final String what;

	private final boolean write;

	private final CompletableFuture<P> reply;

	private final Function<? super P, ? extends R> reader;

	private ReplyReader(String what, boolean write, CompletableFuture<P> reply,
			Function<? super P, ? extends R> reader) {
		this.what = what;
		this.write = write;
		this.reply = reply;
		this.reader = reader;
	}

	/**
	 * For a write.
	 * @param what the operation and its object, for messages
	 * @param reply completes on a thread of the engine
	 * @param reader reads the reply
	 * @param <P> the reply
	 * @param <R> the result
	 * @return the reader
	 */
	public static <P, R> ReplyReader<P, R> ofWrite(String what, CompletableFuture<P> reply,
			Function<? super P, ? extends R> reader) {
		return new ReplyReader<>(what, true, reply, reader);
	}

	/**
	 * For a read.
	 * @param what the operation and its object, for messages
	 * @param reply completes on a thread of the engine
	 * @param reader reads the reply
	 * @param <P> the reply
	 * @param <R> the result
	 * @return the reader
	 */
	public static <P, R> ReplyReader<P, R> ofRead(String what, CompletableFuture<P> reply,
			Function<? super P, ? extends R> reader) {
		return new ReplyReader<>(what, false, reply, reader);
	}

	/**
	 * Converts the result.
	 * @param next the conversion
	 * @param <S> the new result
	 * @return a reader of the same reply
	 */
	public <S> ReplyReader<P, S> map(Function<? super R, ? extends S> next) {
		return new ReplyReader<>(this.what, this.write, this.reply, this.reader.andThen(next));
	}

	/**
	 * Waits for the reply and reads it on this thread.
	 * @return the result
	 * @throws ClusterException the failure of the request; if this thread is interrupted,
	 * the outcome of a write is unknown
	 */
	public R await() {
		try {
			return this.reader.apply(this.reply.get());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw interrupted(ex);
		}
		catch (ExecutionException ex) {
			throw withCaller(ex.getCause());
		}
	}

	/**
	 * Reads the reply on another thread.
	 * @param executor runs the reader and what follows; must not reject tasks
	 * @return the result, or the failure of the request or of its reader
	 */
	public CompletableFuture<R> toFuture(Executor executor) {
		CompletableFuture<R> result = new CompletableFuture<>();
		var unused = this.reply.whenComplete((value, failure) -> executor.execute(() -> {
			try {
				if (failure != null) {
					result.completeExceptionally(failure);
				}
				else {
					result.complete(this.reader.apply(value));
				}
			}
			catch (Throwable ex) {
				result.completeExceptionally(ex);
			}
		}));
		return result;
	}

	private ClusterException interrupted(InterruptedException ex) {
		return this.write
				? new OutcomeUnknownException(this.what + " may be applied: interrupted while waiting for the answer",
						null, ex)
				: new ReadFailedException(this.what + " failed: interrupted while waiting for the answer", ex);
	}

	// The failure was created on a thread of the engine. Its stack trace is to show the
	// caller as well.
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
