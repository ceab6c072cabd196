package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * A call that stores a task which this instance can run. The worker may add its next
 * {@link Work} to the command, so that one commit both stores and claims the task. The
 * caller always sends the command itself, which keeps the order of its writes.
 * Thread-safe.
 */
final class Enqueue {

	/** How long the caller waits for a worker whose request is in flight. */
	private static final Duration WAIT_LIMIT = Duration.ofMillis(20);

	/** The key of the handler that the task needs. */
	final TaskKey handler;

	/** The reply to the command, for the worker. */
	final CompletableFuture<Reply> reply = new CompletableFuture<>();

	private final CompletableFuture<@Nullable Work> claim = new CompletableFuture<>();

	Enqueue(TaskKey handler) {
		this.handler = handler;
	}

	/**
	 * Adds the worker's command, and returns {@code false} if it is too late for that.
	 */
	boolean add(Work work) {
		return this.claim.complete(work);
	}

	/** Lets the caller continue without a claim. */
	void decline() {
		this.claim.complete(null);
	}

	/** Blocks until the worker has decided, and sends the command. */
	CompletableFuture<Reply> send(TaskCalls calls, String what, Command command) {
		try {
			calls.client().scheduler().await(this.claim, WAIT_LIMIT);
			decline();
			Work work = this.claim.join();
			CompletableFuture<Reply> sent = calls.client()
				.write(what, (work != null) ? command.toBuilder().setClaim(work).build() : command, calls.timeout());
			var _ = sent.whenComplete(Callbacks.completing(this.reply));
			return sent;
		}
		catch (RuntimeException | Error ex) {
			this.reply.completeExceptionally(ex);
			throw ex;
		}
	}

}
