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
 * Notices that a part of a running server hangs: its disk, its state machine, its Raft
 * node or one of its threads. Heartbeats need none of these, so Raft itself would not
 * notice.
 * <p>
 * The server's timer reads the progress, because a read may hang too. {@link #check} only
 * counts, and never blocks. To wait for other servers is not a stall: without a quorum
 * there is no leader, and a server without disk space says so.
 */
final class Watchdog {

	/** How often {@link #check} has to be called. */
	static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/** The background thread writes whole snapshots. */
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
		// First, because all others stand still with it.
		this.timer = watch("its timer thread has not responded", timeout);
		this.log = watch("its disk has not completed a write to " + server.settings.dataDirectory(), timeout);
		this.node = watch("its Raft node has been blocked, by its disk or a deadlock,", timeout);
		this.stateMachine = watch("it has applied no committed log entry", timeout);
		// Followers whose disks hang step aside first, and those with a full log say so
		// first.
		Duration ofFollowers = Duration
			.ofNanos(Math.max(timeout.toNanos(), DiskMonitor.FULL_LOG_NANOS) + 2 * PERIOD_NANOS);
		this.commits = watch("as leader, it has committed none of the changes that wait",
				ofFollowers.plus(server.settings.electionTimeout().multipliedBy(2)));
		server.port.threads().forEach((thread) -> ping(thread, "a thread of its port has not responded", timeout));
		ping(server.threads.background, "its thread for snapshots has not responded",
				timeout.multipliedBy(BACKGROUND_TIMEOUTS));
	}

	private StallTimer watch(String problem, Duration limit) {
		StallTimer stall = new StallTimer();
		this.parts.add(new Part(stall, limit.toNanos(),
				"%s for %s ms (submarine.cluster.stall-timeout)".formatted(problem, limit.toMillis())));
		return stall;
	}

	/** A thread with a long limit is woken less often. */
	private void ping(Executor thread, String problem, Duration limit) {
		StallTimer silence = watch(problem, limit);
		long pauseNanos = limit.toNanos() / BACKGROUND_TIMEOUTS;
		this.pings.add(() -> {
			if (silence.nanos() >= pauseNanos) {
				thread.execute(silence::reset);
			}
		});
	}

	/** Returns what has stalled; {@code null} if nothing has. */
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

	/** The copy of a snapshot shows no progress, and a restart would begin it again. */
	private boolean canReplicate(List<Long> followers) {
		long first = this.server.directory.firstIndex();
		return this.server.reports.allHaveDiskSpace()
				&& followers.stream().noneMatch((confirmed) -> confirmed >= 0 && confirmed < first && first > 1);
	}

	private record Part(StallTimer stall, long limitNanos, String problem) {
	}

}
