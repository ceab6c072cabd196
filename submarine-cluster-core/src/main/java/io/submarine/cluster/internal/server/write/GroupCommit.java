package io.submarine.cluster.internal.server.write;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Batches commands into log entries. If no log entry is in flight, a command is proposed
 * immediately on the calling thread. Otherwise, commands are queued and then proposed
 * together in the next log entry.
 * <p>
 * Several log entries are only in flight at the same time if the round trip to the
 * followers is long, in which case the log entries are spaced evenly over the round trip.
 * With a short round trip, the overhead of more and smaller log entries would outweigh
 * the benefit.
 * <p>
 * Commands are appended to the log in submission order, because only one thread proposes
 * at a time and the other threads leave their commands in the queue for that thread. When
 * a command is rejected, the later commands of the same flow are rejected too (see
 * {@link RejectedFlows}). Submitting a command never blocks, and callbacks are never
 * invoked while the lock is held.
 * <p>
 * A command that its {@link Screen} wants to check stays in the queue until all earlier
 * log entries have ended, so that the check sees their effects.
 */
public final class GroupCommit {

	private static final long OWN_COMMAND_NANOS = TimeUnit.SECONDS.toNanos(5);

	/** Bounds the time for which one check occupies the loop. */
	private static final int MAX_SCREENED = 256;

	private final Limits limits;

	private final Loop loop;

	private final Host host;

	@GuardedBy("this")
	private final Deque<PendingCommand> queue = new ArrayDeque<>();

	@GuardedBy("this")
	private final RejectedFlows rejectedFlows;

	@GuardedBy("this")
	private final Gathering gathering = new Gathering();

	/**
	 * The number of commands that are queued or in flight. {@link #pendingBytes} is their
	 * total size.
	 */
	@GuardedBy("this")
	private int pending;

	@GuardedBy("this")
	private long pendingBytes;

	/**
	 * The number of log entries that have been proposed but have not yet been applied or
	 * failed.
	 */
	@GuardedBy("this")
	private int inFlight;

	/**
	 * The current maximum number of log entries in flight.
	 */
	@GuardedBy("this")
	private int window = 1;

	/**
	 * The minimum time between two proposals while a log entry is in flight. Without this
	 * spacing, a burst of commands would immediately use up all allowed in-flight log
	 * entries.
	 */
	@GuardedBy("this")
	private long spacingNanos;

	@GuardedBy("this")
	private long proposedNanos;

	/**
	 * Whether a task is scheduled on the loop to propose the queued commands once their
	 * wait has elapsed.
	 */
	@GuardedBy("this")
	private boolean scheduled;

	/**
	 * Whether the last log entry was queued for another thread instead of being appended
	 * directly. No further log entry is proposed while such a log entry is in flight,
	 * because the later log entry could overtake it, or could be accepted after the
	 * queued one was rejected.
	 */
	@GuardedBy("this")
	private boolean queued;

	@GuardedBy("this")
	private boolean proposing;

	@GuardedBy("this")
	private boolean screening;

	/**
	 * The term in which this server accepts commands, or 0 while it is not the leader.
	 */
	@GuardedBy("this")
	private long term;

	@GuardedBy("this")
	private @Nullable Refusal closed;

	/**
	 * Creates an instance that rejects commands until {@link #startLeading} is called.
	 * @param limits the limits for the queue and for log entries
	 * @param loop the loop that proposes log entries that were delayed to space them
	 * evenly
	 */
	public GroupCommit(Limits limits, Loop loop, Host host) {
		this.limits = limits;
		this.loop = loop;
		this.host = host;
		this.rejectedFlows = new RejectedFlows(host::hasSessionEnded);
	}

	/**
	 * Starts accepting commands in the given term. Called after all log entries of
	 * earlier terms have been applied.
	 */
	public synchronized void startLeading(long newTerm) {
		this.term = newTerm;
	}

	/**
	 * Adapts the number of log entries in flight to the round-trip time to a majority.
	 * One additional log entry is allowed per millisecond of round-trip time, up to
	 * {@link Limits#maxInFlight()}.
	 */
	public synchronized void setRoundTrip(long nanos) {
		this.window = (int) Math.min(1 + TimeUnit.NANOSECONDS.toMillis(nanos), this.limits.maxInFlight());
		this.spacingNanos = nanos / this.window;
	}

	/**
	 * Rejects all queued commands, and rejects new commands until this server becomes the
	 * leader again.
	 */
	public void stopLeading() {
		Refusal refusal = this.host.notLeader();
		List<PendingCommand> refused;
		synchronized (this) {
			this.term = 0;
			refused = emptyQueue();
			// After a failed leadership transfer, this server continues as the leader of
			// the same term. The term check therefore does not stop the rest of these
			// flows from overtaking the rejected commands.
			refused.forEach((command) -> this.rejectedFlows.add(command, refusal));
		}
		refused.forEach((command) -> command.refuse(refusal));
	}

	/**
	 * Rejects all queued commands, and permanently rejects new commands.
	 */
	public void close(Refusal refusal) {
		List<PendingCommand> refused;
		synchronized (this) {
			this.closed = (this.closed != null) ? this.closed : refusal;
			refused = emptyQueue();
		}
		refused.forEach((command) -> command.refuse(refusal));
	}

	/**
	 * Submits a command. The outcome may be reported before this method returns.
	 * @param command the command to propose
	 * @param unable the reason why the server currently rejects writes, or {@code null}
	 * if it accepts them
	 */
	public void submit(PendingCommand command, @Nullable Refusal unable) {
		Refusal refusal;
		synchronized (this) {
			refusal = (unable != null) ? unable : refusal(command);
			if (refusal == null) {
				this.rejectedFlows.accepted(command);
				this.queue.add(command);
				this.pending++;
				this.pendingBytes += command.bytes();
			}
			else {
				this.rejectedFlows.add(command, refusal);
			}
		}
		if (refusal != null) {
			command.refuse(refusal);
		}
		else {
			propose();
		}
	}

	/**
	 * Submits a command that originates on the leader itself and does not belong to a
	 * client's flow.
	 */
	public void submit(Command command, Consumer<Reply> onApplied, Consumer<Refusal> onRefused) {
		submit(new PendingCommand(command, 0, 0, this.loop.clock().nanoTime() + OWN_COMMAND_NANOS, onApplied,
				onRefused), null);
	}

	@GuardedBy("this")
	private @Nullable Refusal refusal(PendingCommand command) {
		if (this.closed != null) {
			return this.closed;
		}
		if (this.term == 0 || (command.term() != 0 && command.term() != this.term)) {
			return this.host.notLeader();
		}
		// Check the limits before the flow. A client whose flow is rejected resends the
		// remaining commands, which would add to the overload.
		if (this.pending >= this.limits.maxPending()) {
			return RequestRefusals
				.queueFull("the leader already has %s pending writes, which is the limit".formatted(this.pending));
		}
		if (this.pending > 0 && this.pendingBytes + command.bytes() > this.limits.maxPendingBytes()) {
			return RequestRefusals
				.queueFull(("the leader already has %s bytes of pending writes, and this write would exceed the "
						+ "limit of %s bytes" + " set by submarine.cluster.server.max-pending-write-size")
					.formatted(this.pendingBytes, this.limits.maxPendingBytes()));
		}
		return this.rejectedFlows.refusal(command);
	}

	/**
	 * Proposes log entries until the queue is empty or no further log entry may be in
	 * flight.
	 */
	private void propose() {
		List<PendingCommand> late = new ArrayList<>(0);
		for (;;) {
			List<PendingCommand> commands;
			long inTerm;
			synchronized (this) {
				commands = takeBatch(late);
				inTerm = this.term;
			}
			late.forEach((command) -> command.refuse(RequestRefusals
				.queueFull("the caller's timeout elapsed while the write was still waiting in the leader's queue")));
			late.clear();
			if (commands.isEmpty()) {
				return;
			}
			boolean decided = propose(commands, inTerm);
			synchronized (this) {
				this.queued = !decided;
				this.proposing = false;
			}
		}
	}

	/**
	 * Removes the commands for the next log entry from the queue, and gives the calling
	 * thread the exclusive right to propose. Returns an empty list if no commands are
	 * queued or the calling thread may not propose now. Commands that
	 * {@link PendingCommand#mayBeDropped may be dropped} are moved to {@code late}.
	 */
	@GuardedBy("this")
	private List<PendingCommand> takeBatch(List<PendingCommand> late) {
		if (this.proposing || this.screening || this.queue.isEmpty()
				|| this.inFlight >= (this.queued ? 1 : this.window)) {
			return List.of();
		}
		long now = this.loop.clock().nanoTime();
		long early = (this.inFlight > 0) ? this.proposedNanos + this.spacingNanos - now : gatheringNanos(now);
		if (early > 0) {
			this.scheduled = this.scheduled || !this.loop.schedule(this::proposeScheduled, early).isDropped();
			return List.of();
		}
		List<PendingCommand> batch = new ArrayList<>(Math.min(this.queue.size(), 64));
		long bytes = 0;
		for (PendingCommand next = this.queue.peek(); next != null; next = this.queue.peek()) {
			if (next.mayBeDropped(now)) {
				late.add(next);
				forget(next);
			}
			else if (next.needsScreening(bytes)) {
				if (batch.isEmpty() && this.inFlight == 0) {
					startScreening(Objects.requireNonNull(next.screen()));
				}
				break;
			}
			else if (batch.isEmpty() || bytes + next.bytes() <= this.limits.maxBatchBytes()) {
				batch.add(next);
				bytes += next.bytes();
			}
			else {
				break;
			}
			this.queue.remove();
		}
		if (!batch.isEmpty()) {
			this.proposing = true;
			this.proposedNanos = now;
			this.inFlight++;
		}
		return Collections.unmodifiableList(batch);
	}

	/** A queue that fills a log entry has nothing to wait for. */
	@GuardedBy("this")
	private long gatheringNanos(long now) {
		return (this.pendingBytes < this.limits.maxBatchBytes()) ? this.gathering.delayNanos(this.queue.size(), now)
				: 0;
	}

	@GuardedBy("this")
	private void startScreening(Screen screen) {
		this.screening = true;
		List<PendingCommand> first = this.queue.stream().limit(MAX_SCREENED).toList();
		this.loop.execute(() -> screen.check(first.stream().map(PendingCommand::command).toList(),
				(commands) -> screened(first, commands)));
	}

	@SuppressWarnings("ReferenceEquality") // An equal command can be another attempt.
	private void screened(List<PendingCommand> first, List<Command> commands) {
		synchronized (this) {
			this.screening = false;
			// While no log entry is in flight, commands only leave the queue all at once.
			if (this.queue.peek() == first.getFirst()) {
				for (Command command : commands) {
					this.pendingBytes += command.getSerializedSize() - this.queue.remove().bytes();
				}
				for (int i = commands.size() - 1; i >= 0; i--) {
					this.queue.addFirst(first.get(i).screenedAs(commands.get(i)));
				}
			}
		}
		propose();
	}

	private void proposeScheduled() {
		synchronized (this) {
			this.scheduled = false;
		}
		propose();
	}

	private boolean propose(List<PendingCommand> commands, long inTerm) {
		long time = this.host.logMillis();
		CommandBatch.Builder content = CommandBatch.newBuilder()
			.setTimeMillis(time)
			.setWallOffsetMillis(this.loop.clock().wallMillis() - time);
		commands.forEach((command) -> content.addCommands(command.command()));
		this.host.proposed(commands.size());
		LogEntry entry = new LogEntry(content.build(), inTerm, commands);
		try {
			return this.host.propose(entry, inTerm);
		}
		catch (RuntimeException ex) {
			// The node may have appended the entry before it threw.
			entry.failed(RequestRefusals.inDoubt(String.valueOf(ex.getMessage())));
			return false;
		}
	}

	@GuardedBy("this")
	private List<PendingCommand> emptyQueue() {
		List<PendingCommand> all = new ArrayList<>(this.queue);
		this.queue.clear();
		all.forEach(this::forget);
		return all;
	}

	@GuardedBy("this")
	private void forget(PendingCommand command) {
		this.pending--;
		this.pendingBytes -= command.bytes();
	}

	public synchronized boolean isIdle() {
		return this.pending == 0;
	}

	/**
	 * Blocks until no log entry is in flight or the given timeout has elapsed.
	 */
	public void awaitIdle(long nanos) throws InterruptedException {
		long deadline = this.loop.clock().nanoTime() + nanos;
		synchronized (this) {
			for (long left = nanos; this.inFlight > 0 && left > 0; left = deadline - this.loop.clock().nanoTime()) {
				TimeUnit.NANOSECONDS.timedWait(this, left);
			}
		}
	}

	public synchronized ServerStats.Writes stats() {
		return new ServerStats.Writes(this.pending, this.pendingBytes);
	}

	/**
	 * A log entry that this leader has proposed. It completes only once, either as
	 * applied or as failed.
	 */
	public final class LogEntry {

		private final CommandBatch content;

		private final long term;

		private final List<PendingCommand> commands;

		private final AtomicBoolean ended = new AtomicBoolean();

		private LogEntry(CommandBatch content, long term, List<PendingCommand> commands) {
			this.content = content;
			this.term = term;
			this.commands = commands;
		}

		/**
		 * Returns the proposed batch, so that the leader does not have to parse its own
		 * log entry.
		 */
		public CommandBatch content() {
			return this.content;
		}

		/** Returns the only term in which the log accepts this log entry. */
		public long term() {
			return this.term;
		}

		/**
		 * Completes the commands after this log entry has been applied. The next log
		 * entry is proposed before the replies are sent to the callers.
		 * @param replies one reply for each command, in order
		 */
		public void applied(List<Reply> replies) {
			if (this.ended.compareAndSet(false, true)) {
				removeFromInFlight(GroupCommit.this.host.gathersCallers());
				for (int i = 0; i < this.commands.size(); i++) {
					this.commands.get(i).complete(replies.get(i));
				}
				notifyIfIdle();
			}
		}

		/**
		 * Fails the commands of this log entry, which the log has rejected or whose
		 * outcome is unknown.
		 */
		public void failed(Refusal refusal) {
			if (this.ended.compareAndSet(false, true)) {
				List<PendingCommand> later = removeLaterCommands(refusal);
				removeFromInFlight(false);
				this.commands.forEach((command) -> command.refuse(refusal));
				later.forEach((command) -> command.refuse(RejectedFlows.forLaterCommands(refusal)));
				notifyIfIdle();
			}
		}

		/**
		 * Marks the flows of this log entry's commands as rejected, and removes and
		 * returns the queued commands that belong to those flows.
		 */
		private List<PendingCommand> removeLaterCommands(Refusal refusal) {
			synchronized (GroupCommit.this) {
				RejectedFlows refused = GroupCommit.this.rejectedFlows;
				this.commands.forEach((command) -> refused.add(command, refusal));
				List<PendingCommand> later = GroupCommit.this.queue.stream().filter(refused::contains).toList();
				GroupCommit.this.queue.removeIf(refused::contains);
				later.forEach(GroupCommit.this::forget);
				return later;
			}
		}

		private void removeFromInFlight(boolean gather) {
			synchronized (GroupCommit.this) {
				GroupCommit.this.inFlight--;
				this.commands.forEach(GroupCommit.this::forget);
				if (gather) {
					long now = GroupCommit.this.loop.clock().nanoTime();
					GroupCommit.this.gathering.applied(this.commands.size(), GroupCommit.this.queue.size(),
							now - GroupCommit.this.proposedNanos, now);
				}
				GroupCommit.this.notifyAll();
			}
			propose();
		}

		private void notifyIfIdle() {
			if (isIdle()) {
				GroupCommit.this.host.idle();
			}
		}

	}

	/**
	 * The limits for the command queue and for log entries.
	 *
	 * @param maxPending the maximum number of writes that are queued or in flight, beyond
	 * which further writes are rejected
	 * @param maxPendingBytes the maximum total size of the writes that are queued or in
	 * flight
	 * @param maxBatchBytes the maximum total size of the writes in one log entry; a
	 * single larger write gets its own log entry
	 * @param maxInFlight the maximum number of log entries in flight when the round trip
	 * to the followers is long
	 */
	public record Limits(int maxPending, long maxPendingBytes, long maxBatchBytes, int maxInFlight) {

		/**
		 * The default limits: 10,000 pending writes with a total size of one sixteenth of
		 * the heap (at most 64 MiB), 512 KiB per log entry, and four log entries in
		 * flight.
		 */
		public static final Limits DEFAULT = new Limits(10_000,
				Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16), 512L << 10, 4);

	}

	/**
	 * The services that {@link GroupCommit} needs from its server, and the callbacks
	 * through which it notifies the server. Implementations must not block.
	 */
	public interface Host {

		/**
		 * Passes a log entry to the log. Returns {@code false} if the log entry was only
		 * queued for another thread, so that a further log entry could overtake it.
		 */
		boolean propose(LogEntry entry, long term);

		/**
		 * Returns the current log time in milliseconds, which is used as the timestamp of
		 * the next log entry.
		 */
		long logMillis();

		/**
		 * Returns the rejection to send while this server is not the leader.
		 */
		Refusal notLeader();

		/**
		 * Returns whether the given session is known to have expired or been closed.
		 */
		boolean hasSessionEnded(long session);

		/**
		 * Called just before a log entry with the given number of commands is proposed.
		 */
		void proposed(int commands);

		/**
		 * Called when all commands have completed and none are queued or in flight.
		 */
		void idle();

		/**
		 * Returns whether a log entry may wait for the callers of the previous one (see
		 * {@link Gathering}). This requires that only one log entry is in flight.
		 */
		default boolean gathersCallers() {
			return false;
		}

	}

}
