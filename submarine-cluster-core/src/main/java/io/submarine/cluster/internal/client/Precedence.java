package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Gate;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * Makes direct calls follow the rows that committed database transactions have left for
 * the outbox's relay. Thread-safe, and no method blocks.
 */
public final class Precedence {

	private static final CompletableFuture<Boolean> NOTHING = CompletableFuture.completedFuture(true);

	private final Gate events;

	private volatile Function<List<TaskEdit>, CompletableFuture<?>> barrier = (edits) -> NOTHING;

	/**
	 * Creates an instance for which nothing is waiting.
	 * @param timeout how long an event can hold up later calls
	 */
	public Precedence(Scheduler scheduler, Executor executor, Duration timeout) {
		this.events = new Gate(scheduler, executor, timeout);
	}

	/** Makes later calls of {@link #afterEvents} wait until an event has been sent. */
	public void eventQueued(CompletableFuture<?> sent) {
		this.events.run(sent, () -> {
		});
	}

	/**
	 * Starts a request after the events that this instance has queued so far. Requests
	 * keep their order.
	 */
	public <T> CompletableFuture<T> afterEvents(Supplier<CompletableFuture<T>> request) {
		if (this.events.isOpen()) {
			return request.get();
		}
		CompletableFuture<T> result = new CompletableFuture<>();
		this.events.run(null, () -> {
			var _ = ReplyReader.startAsync(request).whenComplete(Callbacks.completing(result));
		});
		return result;
	}

	/** Sets the function behind {@link #afterTasks}. */
	public void relayTasksWith(Function<List<TaskEdit>, CompletableFuture<?>> relay) {
		this.barrier = relay;
	}

	/**
	 * Returns a future that completes when the cluster has applied all committed rows of
	 * the tasks and groups that the edits name. After the operation timeout, it fails
	 * with a {@link io.submarine.cluster.NotAppliedException}.
	 */
	public CompletableFuture<?> afterTasks(List<TaskEdit> edits) {
		return edits.isEmpty() ? NOTHING : this.barrier.apply(edits);
	}

}
