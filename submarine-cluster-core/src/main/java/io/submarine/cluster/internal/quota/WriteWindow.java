package io.submarine.cluster.internal.quota;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Limits the writes that one quota has in flight, so that a flood of web requests cannot
 * fill the client's write queue and make the application's own writes fail. Further
 * writes wait in arrival order until their timeout. This class is thread-safe.
 */
final class WriteWindow {

	private final ClusterClient client;

	private final int size;

	private final Set<Write> waiting = new LinkedHashSet<>();

	private int inFlight;

	WriteWindow(ClusterClient client, int size) {
		this.client = client;
		this.size = size;
	}

	CompletableFuture<Reply> write(String what, Command command, Duration timeout) {
		Write write = new Write(what, command, now() + timeout.toNanos());
		synchronized (this) {
			if (this.inFlight == this.size) {
				write.timer = this.client.scheduler()
					.schedule(() -> timeOut(write, timeout), timeout, this.client.callbacks());
				this.waiting.add(write);
				return write.result;
			}
			this.inFlight++;
		}
		send(write);
		return write.result;
	}

	/**
	 * Sends a write, and then passes its slot to the next waiting write. Without a
	 * quorum, writes fail immediately, so recursion instead of a loop could overflow the
	 * stack.
	 */
	private void send(@Nullable Write first) {
		for (Write write = first; write != null; write = next()) {
			CompletableFuture<Reply> result = write.result;
			CompletableFuture<?> done = start(write).handle((reply, failure) -> (failure != null)
					? result.completeExceptionally(failure) : result.complete(reply));
			if (!done.isDone()) {
				var unused = done.thenRun(() -> send(next()));
				return;
			}
		}
	}

	private CompletableFuture<Reply> start(Write write) {
		write.timer.cancel();
		try {
			return this.client.write(write.what, write.command,
					Duration.ofMillis(Math.max(0, write.deadline - now() - 1) / 1_000_000 + 1));
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private synchronized @Nullable Write next() {
		if (this.waiting.isEmpty()) {
			this.inFlight--;
			return null;
		}
		Write next = this.waiting.iterator().next();
		this.waiting.remove(next);
		return next;
	}

	private void timeOut(Write write, Duration timeout) {
		synchronized (this) {
			if (!this.waiting.remove(write)) {
				return;
			}
		}
		write.result.completeExceptionally(new NotAppliedException(Reason.QUEUE_FULL,
				("%s timed out after %s ms and was not applied, because this instance already has %s writes of the "
						+ "same kind in flight. The cluster is overloaded or unavailable.")
					.formatted(write.what, timeout.toMillis(), this.size),
				null));
	}

	private long now() {
		return this.client.scheduler().clock().nanoTime();
	}

	private static final class Write {

		final String what;

		final Command command;

		final long deadline;

		final CompletableFuture<Reply> result = new CompletableFuture<>();

		Loop.Task timer = Loop.Task.DROPPED;

		Write(String what, Command command, long deadline) {
			this.what = what;
			this.command = command;
			this.deadline = deadline;
		}

	}

}
