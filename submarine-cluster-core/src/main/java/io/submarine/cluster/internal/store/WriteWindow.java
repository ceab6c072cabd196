package io.submarine.cluster.internal.store;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Limits the writes that one quota has in flight, so that a flood of web requests cannot
 * fill the client's write queue and make the application's own writes fail. A large write
 * occupies several slots, which protects the leader's queue as well.
 * <p>
 * Further writes wait in a bounded queue for up to half their timeout. Without that
 * margin, an overloaded instance would send only writes that are about to time out. The
 * owners of the waiting writes take turns, and no owner can occupy more of the queue than
 * remains free. This class is thread-safe.
 */
final class WriteWindow {

	private static final int SLOT_BYTES = 16 << 10;

	private static final long MAX_WAITING_BYTES = 8 << 20;

	/** The estimated heap usage of a waiting write without its command. */
	private static final int WRITE_BYTES = 1 << 10;

	private final ClusterClient client;

	private final int size;

	/** The waiting writes by owner, in the order of the owners' turns. */
	@GuardedBy("this")
	private final SequencedMap<String, Backlog> waiting = new LinkedHashMap<>();

	@GuardedBy("this")
	private long waitingBytes;

	/** The occupied slots. The last admitted write can exceed the size of the window. */
	@GuardedBy("this")
	private int inFlight;

	WriteWindow(ClusterClient client, int size) {
		this.client = client;
		this.size = size;
	}

	CompletableFuture<Reply> write(String what, String owner, Command command, Duration timeout) {
		Write write = new Write(what, owner, command, now() + timeout.toNanos());
		synchronized (this) {
			Backlog backlog = this.waiting.getOrDefault(owner, new Backlog());
			if (this.waitingBytes + backlog.bytes >= MAX_WAITING_BYTES) {
				return CompletableFuture.failedFuture(overloaded(write));
			}
			if (this.inFlight >= this.size || !this.waiting.isEmpty()) {
				write.timer = this.client.scheduler()
					.schedule(() -> timeOut(write), timeout.dividedBy(2), this.client.services());
				this.waiting.put(owner, backlog);
				backlog.writes.add(write);
				backlog.bytes += write.bytes;
				this.waitingBytes += write.bytes;
				return write.result;
			}
			this.inFlight += write.slots();
		}
		send(write);
		return write.result;
	}

	/**
	 * Sends a write, followed by the waiting writes that fit into the window. Without a
	 * quorum, writes fail immediately, so recursion instead of a loop could overflow the
	 * stack.
	 */
	private void send(@Nullable Write first) {
		Write write = first;
		while (write != null) {
			CompletableFuture<Reply> result = write.result;
			int slots = write.slots();
			CompletableFuture<?> done = start(write).handle((reply, failure) -> (failure != null)
					? result.completeExceptionally(failure) : result.complete(reply));
			if (done.isDone()) {
				write = next(slots);
			}
			else {
				var _ = done.thenRun(Callbacks.logged(() -> send(next(slots))));
				write = next(0);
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

	private synchronized @Nullable Write next(int freedSlots) {
		this.inFlight -= freedSlots;
		if (this.waiting.isEmpty() || this.inFlight >= this.size) {
			return null;
		}
		Backlog backlog = this.waiting.sequencedValues().getFirst();
		Write next = backlog.writes.getFirst();
		// Move the owner behind all other owners.
		this.waiting.remove(next.owner);
		this.waiting.put(next.owner, backlog);
		dequeue(next);
		this.inFlight += next.slots();
		return next;
	}

	private synchronized boolean dequeue(Write write) {
		Backlog backlog = this.waiting.get(write.owner);
		if (backlog == null || !backlog.writes.remove(write)) {
			return false;
		}
		backlog.bytes -= write.bytes;
		this.waitingBytes -= write.bytes;
		if (backlog.writes.isEmpty()) {
			this.waiting.remove(write.owner);
		}
		return true;
	}

	private void timeOut(Write write) {
		if (dequeue(write)) {
			write.result.completeExceptionally(overloaded(write));
		}
	}

	private static NotAppliedException overloaded(Write write) {
		return new NotAppliedException(Reason.QUEUE_FULL, write.what
				+ " failed and was not applied, because this instance has too many writes of the same kind in flight. "
				+ "The cluster is overloaded or unavailable.", null);
	}

	private long now() {
		return this.client.scheduler().clock().nanoTime();
	}

	private static final class Backlog {

		final SequencedSet<Write> writes = new LinkedHashSet<>();

		long bytes;

	}

	private static final class Write {

		final String what;

		final String owner;

		final Command command;

		final long deadline;

		final int bytes;

		final CompletableFuture<Reply> result = new CompletableFuture<>();

		Loop.Task timer = Loop.Task.DROPPED;

		Write(String what, String owner, Command command, long deadline) {
			this.what = what;
			this.owner = owner;
			this.command = command;
			this.deadline = deadline;
			this.bytes = WRITE_BYTES + command.getSerializedSize();
		}

		int slots() {
			return 1 + this.bytes / SLOT_BYTES;
		}

	}

}
