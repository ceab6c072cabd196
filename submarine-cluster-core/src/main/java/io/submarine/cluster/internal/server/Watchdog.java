package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a component of a running server is hanging, such as the disk, the state
 * machine, the Raft node or one of the server's threads. Raft itself would not detect
 * this, because heartbeats do not depend on these components.
 * <p>
 * Progress is read on the server's timer thread, because reading it can hang as well.
 * {@link #check} only advances the stall timers and never blocks. Waiting for other
 * servers is not treated as a stall, because those cases are detected elsewhere: a leader
 * without a quorum steps down, and a server without disk space reports that problem.
 */
final class Watchdog {

	/**
	 * The interval at which {@link #check} must be called.
	 */
	static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/**
	 * The number of stall timeouts for which the background thread may be unresponsive.
	 * The limit is high because that thread writes entire snapshots.
	 */
	private static final int BACKGROUND_TIMEOUTS = 60;

	private final ServerRuntime server;

	private final List<Part> parts = new ArrayList<>();

	private final List<Runnable> pings = new ArrayList<>();

	private final StallTimer timer;

	private final StallTimer log;

	private final StallTimer node;

	private final StallTimer stateMachine;

	private final StallTimer commits;

	Watchdog(ServerRuntime server) {
		this.server = server;
		Duration timeout = server.settings.stallTimeout();
		// Register the timer thread first so that it is reported as the cause. If it
		// hangs, no progress is read and all other components appear to be stalled too.
		this.timer = watch("the server's timer thread has not responded", timeout);
		this.log = watch("the disk has not completed a write to " + server.settings.dataDirectory(), timeout);
		this.node = watch("the Raft node has been blocked by the disk or by a deadlock", timeout);
		this.stateMachine = watch("the state machine has not applied any of the committed log entries", timeout);
		// Give the leader a longer timeout than the followers. A follower whose disk
		// hangs then takes itself out of service, and a follower whose log is full
		// reports that, before the leader considers itself stalled.
		Duration ofFollowers = Duration
			.ofNanos(Math.max(timeout.toNanos(), DiskMonitor.FULL_LOG_NANOS) + 2 * PERIOD_NANOS);
		this.commits = watch("the server is the Raft leader but has not committed any of the pending writes",
				ofFollowers.plus(server.settings.electionTimeout().multipliedBy(2)));
		server.port.threads()
			.forEach((thread) -> ping(thread, "a network thread of the cluster port has not responded", timeout));
		ping(server.threads.background, "the background thread that writes snapshots has not responded",
				timeout.multipliedBy(BACKGROUND_TIMEOUTS));
	}

	private StallTimer watch(String problem, Duration limit) {
		StallTimer stall = new StallTimer();
		this.parts.add(new Part(stall, limit.toNanos(),
				"%s for %s ms (submarine.cluster.stall-timeout)".formatted(problem, limit.toMillis())));
		return stall;
	}

	/**
	 * Monitors a thread by periodically submitting a task that resets the thread's stall
	 * timer. The ping interval is proportional to the timeout, so a thread with a long
	 * timeout is woken less often.
	 */
	private void ping(Executor thread, String problem, Duration limit) {
		StallTimer silence = watch(problem, limit);
		long pauseNanos = limit.toNanos() / BACKGROUND_TIMEOUTS;
		this.pings.add(() -> {
			if (silence.nanos() >= pauseNanos) {
				thread.execute(silence::reset);
			}
		});
	}

	/**
	 * Advances all stall timers and returns a description of the component that has been
	 * stalled the longest, or {@code null} if no component has exceeded its timeout.
	 */
	@Nullable String check() {
		String problem = null;
		long longest = 0;
		for (Part part : this.parts) {
			long nanos = part.stall.advance(PERIOD_NANOS);
			if (nanos > part.limitNanos && nanos > longest) {
				problem = part.problem;
				longest = nanos;
			}
		}
		this.server.threads.timer.execute(this::readProgress);
		return problem;
	}

	private void readProgress() {
		this.timer.reset();
		this.pings.forEach(Runnable::run);
		RaftNode raft = this.server.node;
		boolean active = raft.isActive();
		long last = raft.lastIndex();
		long committed = raft.lastCommitted();
		long durable = this.server.directory.durableIndex();
		long applied = Math.max(raft.lastApplied(), this.server.replica.appliedIndex());
		this.log.update(active && last > durable, durable);
		this.node.update(active && raft.isLocked(), durable + applied);
		this.stateMachine.update(active && committed > applied, applied);
		List<Long> followers = raft.isLeader() ? this.server.replicators.confirmedIndexes(raft.alive()) : List.of();
		this.commits.update(raft.isLeader() && (last > committed || this.server.commits.stats().waiting() > 0)
				&& canReplicate(followers), committed + followers.stream().mapToLong(Long::longValue).sum());
	}

	/**
	 * Returns whether the leader can be expected to make progress with replication. That
	 * is not the case if a server is low on disk space or a follower needs a snapshot. A
	 * snapshot transfer shows no progress here, and restarting the leader would only
	 * start the transfer over.
	 */
	private boolean canReplicate(List<Long> followers) {
		long first = this.server.directory.firstIndex();
		return this.server.reports.allHaveDiskSpace()
				&& followers.stream().noneMatch((confirmed) -> confirmed >= 0 && confirmed < first && first > 1);
	}

	private record Part(StallTimer stall, long limitNanos, String problem) {
	}

}
