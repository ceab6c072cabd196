package io.submarine.cluster.internal.server.write;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.stats.ServerStats;
import org.jspecify.annotations.Nullable;

/**
 * Turns commands into entries of the Raft log, on the leader. While no entry is in
 * flight, a command is proposed at once, on its caller's thread. Otherwise commands wait,
 * and the next entry takes all of them. Only if the followers are far away, several
 * entries are in flight, spread evenly over the round trip. Between near servers, smaller
 * entries cost more than they gain.
 * <p>
 * Commands enter the log in the order in which they were submitted: one thread at a time
 * proposes, and the others leave their commands to it. After a refused command, the rest
 * of its flow is refused too, see {@link RefusedFlows}. Nothing blocks, and no callback
 * runs under the lock.
 */
public final class GroupCommit {

	private static final long OWN_COMMAND_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final Limits limits;

	private final Loop loop;

	private final Host host;

	private final Object lock = new Object();

	private final Queue<PendingCommand> queue = new ArrayDeque<>();

	private final RefusedFlows refusedFlows;

	/** The number and size of the commands that wait or are in flight. */
	private int pending;

	private long pendingBytes;

	/** Log entries in flight. */
	private int inFlight;

	/** How many may be in flight. */
	private int window = 1;

	/** The time from one entry to the next. Otherwise a burst would fill the window. */
	private long spacingNanos;

	private long proposedNanos;

	/** Whether the loop will propose what waits for that time. */
	private boolean scheduled;

	/**
	 * Whether the last entry was left to JRaft's thread. No other follows while it is in
	 * flight: that one could overtake it, or be accepted after it was refused.
	 */
	private boolean queued;

	private boolean proposing;

	/** The term in which this server takes commands; 0 while it does not lead. */
	private long term;

	private @Nullable Refusal closed;

	/**
	 * Creates one that refuses commands until {@link #startLeading}.
	 * @param limits limits of the queue and of log entries
	 * @param loop proposes the entries that have to wait for their turn
	 */
	public GroupCommit(Limits limits, Loop loop, Host host) {
		this.limits = limits;
		this.loop = loop;
		this.host = host;
		this.refusedFlows = new RefusedFlows(host::hasSessionEnded);
	}

	/** Takes commands from now on. All entries of earlier terms have been applied. */
	public void startLeading(long newTerm) {
		synchronized (this.lock) {
			this.term = newTerm;
		}
	}

	/**
	 * Allows one more entry in flight for each millisecond of the round trip to a
	 * majority, up to the limit.
	 */
	public void setRoundTrip(long nanos) {
		synchronized (this.lock) {
			this.window = (int) Math.min(1 + TimeUnit.NANOSECONDS.toMillis(nanos), this.limits.maxInFlight());
			this.spacingNanos = nanos / this.window;
		}
	}

	/** Refuses the commands that wait, and new ones until this server leads again. */
	public void stopLeading() {
		List<PendingCommand> refused;
		synchronized (this.lock) {
			this.term = 0;
			refused = emptyQueue();
		}
		refused.forEach((command) -> command.refuse(this.host.notLeader()));
	}

	/** Refuses the commands that wait and all new ones, for good. */
	public void close(Refusal refusal) {
		List<PendingCommand> refused;
		synchronized (this.lock) {
			this.closed = (this.closed != null) ? this.closed : refusal;
			refused = emptyQueue();
		}
		refused.forEach((command) -> command.refuse(refusal));
	}

	/**
	 * Submits a command. Its outcome may be reported before this method returns.
	 * @param command the command
	 * @param unable why the server takes no changes now; {@code null} if it does
	 */
	public void submit(PendingCommand command, @Nullable Refusal unable) {
		Refusal refusal;
		synchronized (this.lock) {
			refusal = (unable != null) ? unable : refusal(command);
			if (refusal == null) {
				this.queue.add(command);
				this.pending++;
				this.pendingBytes += command.bytes();
			}
			else {
				this.refusedFlows.add(command, refusal);
			}
		}
		if (refusal != null) {
			command.refuse(refusal);
		}
		else {
			propose();
		}
	}

	/** Submits a command of the leader itself. */
	public void submit(Command command, Consumer<Reply> onApplied, Consumer<Refusal> onRefused) {
		submit(new PendingCommand(command, 0, 0, this.loop.clock().nanoTime() + OWN_COMMAND_NANOS, onApplied,
				onRefused), null);
	}

	private @Nullable Refusal refusal(PendingCommand command) {
		if (this.closed != null) {
			return this.closed;
		}
		if (this.term == 0 || (command.term() != 0 && command.term() != this.term)) {
			return this.host.notLeader();
		}
		// The limits come first: the rest of a refused flow is sent again, which would
		// add to the load.
		if (this.pending >= this.limits.maxPending()) {
			return RequestRefusals.queueFull(
					"%s changes are waiting or in flight, which is the limit (submarine.cluster.server.max-pending-writes)"
						.formatted(this.pending));
		}
		if (this.pending > 0 && this.pendingBytes + command.bytes() > this.limits.maxPendingBytes()) {
			return RequestRefusals.queueFull(("changes of %s bytes are waiting or in flight, the limit is %s"
					+ " (submarine.cluster.server.max-pending-write-size)")
				.formatted(this.pendingBytes, this.limits.maxPendingBytes()));
		}
		return this.refusedFlows.refusal(command);
	}

	/** Proposes entries as long as commands wait and another entry may be in flight. */
	private void propose() {
		List<PendingCommand> late = new ArrayList<>(0);
		for (;;) {
			List<PendingCommand> commands;
			long inTerm;
			synchronized (this.lock) {
				commands = takeBatch(late);
				inTerm = this.term;
			}
			late.forEach((command) -> command.refuse(RequestRefusals
				.queueFull("the change waited in the leader's queue for longer than its caller waits")));
			late.clear();
			if (commands.isEmpty()) {
				return;
			}
			boolean decided = propose(commands, inTerm);
			synchronized (this.lock) {
				this.queued = !decided;
				this.proposing = false;
			}
		}
	}

	/**
	 * Takes the commands of the next entry from the queue, and with them the right to
	 * propose. Empty if there are none, or if this thread may not propose now.
	 */
	private List<PendingCommand> takeBatch(List<PendingCommand> late) {
		if (this.proposing || this.queue.isEmpty() || this.inFlight >= (this.queued ? 1 : this.window)) {
			return List.of();
		}
		long now = this.loop.clock().nanoTime();
		long early = this.proposedNanos + this.spacingNanos - now;
		if (this.inFlight > 0 && early > 0) {
			this.scheduled = this.scheduled || this.loop.schedule(this::proposeScheduled, early) != Loop.Task.DROPPED;
			return List.of();
		}
		List<PendingCommand> batch = new ArrayList<>(Math.min(this.queue.size(), 64));
		long bytes = 0;
		for (PendingCommand next = this.queue.peek(); next != null; next = this.queue.peek()) {
			if (next.deadlineNanos() - now < 0) {
				late.add(next);
				forget(next);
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
		return batch;
	}

	private void proposeScheduled() {
		synchronized (this.lock) {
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
		LogEntry entry = new LogEntry(content.build(), commands);
		try {
			return this.host.propose(new Task(ByteBuffer.wrap(entry.content.toByteArray()), entry, inTerm));
		}
		catch (RuntimeException ex) {
			entry.run(new Status(RaftError.ENODESHUTDOWN, "%s", ex.getMessage()));
			return false;
		}
	}

	private List<PendingCommand> emptyQueue() {
		List<PendingCommand> all = new ArrayList<>(this.queue);
		this.queue.clear();
		all.forEach(this::forget);
		return all;
	}

	private void forget(PendingCommand command) {
		this.pending--;
		this.pendingBytes -= command.bytes();
	}

	boolean isIdle() {
		synchronized (this.lock) {
			return this.pending == 0;
		}
	}

	/** Waits until no entry is in flight, at most for the given time. */
	public void awaitIdle(long nanos) throws InterruptedException {
		long deadline = this.loop.clock().nanoTime() + nanos;
		synchronized (this.lock) {
			for (long left = nanos; this.inFlight > 0 && left > 0; left = deadline - this.loop.clock().nanoTime()) {
				TimeUnit.NANOSECONDS.timedWait(this.lock, left);
			}
		}
	}

	public ServerStats.Writes stats() {
		synchronized (this.lock) {
			return new ServerStats.Writes(this.pending, this.pendingBytes);
		}
	}

	/** An entry that this leader has proposed. It ends once: applied, or failed. */
	public final class LogEntry implements Closure {

		private final CommandBatch content;

		private final List<PendingCommand> commands;

		private final AtomicBoolean ended = new AtomicBoolean();

		private LogEntry(CommandBatch content, List<PendingCommand> commands) {
			this.content = content;
			this.commands = commands;
		}

		/** What was proposed, so that the leader need not parse its own entry. */
		public CommandBatch content() {
			return this.content;
		}

		/**
		 * Answers the callers. The next entry is proposed before that.
		 * @param replies one for each command
		 */
		public void applied(List<Reply> replies) {
			if (this.ended.compareAndSet(false, true)) {
				landed();
				for (int i = 0; i < this.commands.size(); i++) {
					this.commands.get(i).complete(replies.get(i));
				}
				notifyIfIdle();
			}
		}

		/** JRaft has refused the entry, or does not know whether it is committed. */
		@Override
		public void run(Status status) {
			if (this.ended.compareAndSet(false, true)) {
				Refusal refusal = refusalFor(status);
				List<PendingCommand> later = removeLaterCommands(refusal);
				landed();
				this.commands.forEach((command) -> command.refuse(refusal));
				later.forEach((command) -> command.refuse(RefusedFlows.forLaterCommands(refusal)));
				notifyIfIdle();
			}
		}

		private Refusal refusalFor(Status status) {
			if (!isCertainlyNotProposed(status)) {
				return RequestRefusals
					.outcomeUnknown("proposed, but not known to be committed: " + status.getErrorMsg());
			}
			// JRaft is also busy while it transfers leadership.
			return (status.getRaftError() == RaftError.EBUSY
					&& !String.valueOf(status.getErrorMsg()).contains("leadership"))
							? RequestRefusals.unavailable(
									"the disk of the leader does not keep up with its log: " + status.getErrorMsg())
							: GroupCommit.this.host.notLeader();
		}

		/** Removes the commands from the queue that follow one of these in its flow. */
		private List<PendingCommand> removeLaterCommands(Refusal refusal) {
			synchronized (GroupCommit.this.lock) {
				RefusedFlows refused = GroupCommit.this.refusedFlows;
				this.commands.forEach((command) -> refused.add(command, refusal));
				List<PendingCommand> later = GroupCommit.this.queue.stream().filter(refused::contains).toList();
				GroupCommit.this.queue.removeIf(refused::contains);
				later.forEach(GroupCommit.this::forget);
				return later;
			}
		}

		private void landed() {
			synchronized (GroupCommit.this.lock) {
				GroupCommit.this.inFlight--;
				this.commands.forEach(GroupCommit.this::forget);
				GroupCommit.this.lock.notifyAll();
			}
			propose();
		}

		private void notifyIfIdle() {
			if (isIdle()) {
				GroupCommit.this.host.idle();
			}
		}

		/**
		 * Whether the entry never entered the log. JRaft uses EPERM for that and for
		 * entries whose leader has stepped down, which may yet be committed. Only the
		 * message tells them apart, and an unknown message counts as the latter.
		 */
		private static boolean isCertainlyNotProposed(Status status) {
			if (status.getRaftError() == RaftError.EPERM) {
				String message = String.valueOf(status.getErrorMsg());
				return message.equals("Is not leader.") || message.startsWith("expected_term=");
			}
			return status.getRaftError() == RaftError.EBUSY || status.getRaftError() == RaftError.ENODESHUTDOWN;
		}

	}

	/**
	 * Limits of the queue and of log entries.
	 *
	 * @param maxPending how many changes may wait or be in flight; further ones are
	 * refused
	 * @param maxPendingBytes their total size
	 * @param maxBatchBytes the size of the changes in one log entry; a larger change has
	 * an entry of its own
	 * @param maxInFlight how many log entries may be in flight to distant followers
	 */
	public record Limits(int maxPending, long maxPendingBytes, long maxBatchBytes, int maxInFlight) {

		/**
		 * 10,000 changes, a sixteenth of the heap but at most 64 MiB, 512 KiB in a log
		 * entry, four entries in flight.
		 */
		public static final Limits DEFAULT = new Limits(10_000,
				Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16), 512L << 10, 4);

		public Limits {
			if (maxPending < 1 || maxPendingBytes < 1 || maxBatchBytes < 1 || maxInFlight < 1) {
				throw new IllegalArgumentException(
						"these limits must be positive: maxPendingWrites %s, maxPendingWriteSize %s, size of a log entry %s, maxLogEntriesInFlight %s"
							.formatted(maxPending, maxPendingBytes, maxBatchBytes, maxInFlight));
			}
		}

	}

	/** What group commit needs of its server, and reports to it. No method blocks. */
	public interface Host {

		/**
		 * Hands an entry to the Raft node, and returns whether that has already accepted
		 * or refused it.
		 */
		boolean propose(Task entry);

		/** The time that entries carry. */
		long logMillis();

		/** The refusal while this server does not lead. */
		Refusal notLeader();

		/** Whether a session has certainly ended. */
		boolean hasSessionEnded(long session);

		/** An entry with so many commands is about to be proposed. */
		void proposed(int commands);

		/** All commands have been answered. */
		void idle();

	}

}
