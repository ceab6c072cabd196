package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Helpers for the callbacks of futures.
 * <p>
 * The {@code logged} methods wrap a callback so that its exceptions are logged. A future
 * stores such an exception in the dependent stage, even if the callback runs on a
 * {@link Loop}, so the exception is lost if nobody uses that stage. Logging the failure
 * of the stage instead would also report the expected failures of the original future.
 */
public final class Callbacks {

	private static final Logger logger = Loggers.get(Callbacks.class);

	private Callbacks() {
	}

	/** Wraps a callback for {@code thenRun}. */
	public static Runnable logged(Runnable callback) {
		return () -> run(callback);
	}

	/** Wraps a callback for {@code thenAccept}. */
	public static <T extends @Nullable Object> Consumer<T> logged(Consumer<T> callback) {
		return (value) -> run(() -> callback.accept(value));
	}

	/** Wraps a callback for {@code whenComplete}. */
	public static <T extends @Nullable Object> BiConsumer<T, Throwable> logged(BiConsumer<T, Throwable> callback) {
		return (value, failure) -> run(() -> callback.accept(value, failure));
	}

	/**
	 * Returns a callback for {@code whenComplete} that completes the target with the same
	 * value or failure. Unlike a dependent stage, the target does not wrap the failure in
	 * a {@link CompletionException}.
	 */
	public static <T> BiConsumer<T, Throwable> completing(CompletableFuture<T> target) {
		return (value, failure) -> {
			if (failure != null) {
				target.completeExceptionally(unwrap(failure));
			}
			else {
				target.complete(value);
			}
		};
	}

	/**
	 * Returns the original failure if a dependent stage has wrapped it in a
	 * {@link CompletionException}, and otherwise the given failure.
	 */
	public static Throwable unwrap(Throwable failure) {
		Throwable cause = failure.getCause();
		return (failure instanceof CompletionException && cause != null) ? cause : failure;
	}

	/**
	 * Runs a task in a {@link CallScope}, and passes anything that it throws to a
	 * handler.
	 * @param task the task, which is typically application code
	 * @param onFailure receives the exception or error
	 */
	public static void guard(Runnable task, Consumer<Throwable> onFailure) {
		try {
			CallScope.run(task);
		}
		catch (Throwable ex) {
			onFailure.accept(ex);
		}
	}

	/**
	 * Waits for work whose outcome does not change what the caller does next. An
	 * interrupt ends the wait, and the interrupt flag stays set.
	 * @param work the work to wait for
	 * @param limit the timeout
	 * @param onFailure receives the {@link ExecutionException} or
	 * {@link TimeoutException}
	 */
	public static void await(Future<?> work, Duration limit, Consumer<Exception> onFailure) {
		try {
			work.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			onFailure.accept(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private static void run(Runnable callback) {
		guard(callback,
				(ex) -> logger.error("An internal callback threw an unexpected exception. The operation that the "
						+ "stack trace shows may not continue.", ex));
	}

}
