package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.server.lifecycle.Supervisor;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Detects that a component of a running server is hanging, such as the disk, the state
 * machine, the Raft node or one of the server's threads. Raft itself would not detect
 * this, because heartbeats do not depend on these components.
 * <p>
 * The watchdog asks for a restart only if the restart helps the cluster:
 * <ul>
 * <li>A restart does not repair a disk, and reads and lease renewals need no disk. A
 * server with a stalled disk therefore leaves only if the other servers demonstrably work
 * without it. If too many disks are stalled, every server stays in service, and the
 * leader rejects writes.</li>
 * <li>A restart does not provide more CPU time, and the restarted server would have to
 * repeat the slow work. A thread that is using CPU time is therefore considered slow
 * instead of hung, and so is the whole process while the watchdog itself runs late.</li>
 * </ul>
 * Progress is sampled on the server's timer thread, because sampling can hang as well.
 * {@link #check} evaluates the latest sample, and must always be called by the same
 * thread.
 */
final class Watchdog {

	/**
	 * The interval at which {@link #check} must be called.
	 */
	static final long PERIOD_NANOS = Supervisor.STALL_CHECK_NANOS;

	/**
	 * The number of stall timeouts for which slow work may continue without visible
	 * progress. The limit applies to a thread that is using CPU time, which may be in an
	 * endless loop, and to the background thread, which writes entire snapshots.
	 */
	private static final int SLOW_TIMEOUTS = 60;

	/**
	 * The factor by which a late check counts less than a punctual one. A late check
	 * still counts, so that a deadlock is also detected under permanent overload.
	 */
	private static final int LATE_DISCOUNT = 10;

	private static final Logger logger = Loggers.get(Watchdog.class);

	private final ServerSettings settings;

	private final Host host;

	private final Clock clock;

	private final long timeoutNanos;

	private final AtomicReference<@Nullable Progress> sample = new AtomicReference<>();

	private final List<Part> parts = new ArrayList<>();

	private final Ping timer;

	private final List<Ping> network = new ArrayList<>();

	private final Ping background;

	/**
	 * Stalls while the disk completes no write although the other servers work.
	 */
	private final Part leftBehind;

	private final Part node;

	private final Part stateMachine;

	private final Part replication;

	private final StallTimer disk = new StallTimer();

	private final StallTimer uncommitted = new StallTimer();

	private final StallTimer sinceCommit = new StallTimer();

	private final StallTimer sinceLeaderRequest = new StallTimer();

	private long checkedNanos;

	private boolean warned;

	Watchdog(ServerSettings settings, Host host, Clock clock, Executor timer, List<Executor> network,
			Executor background) {
		this.settings = settings;
		this.host = host;
		this.clock = clock;
		this.checkedNanos = clock.nanoTime();
		Duration timeout = settings.stallTimeout();
		this.timeoutNanos = timeout.toNanos();
		// If several components time out at the same check, the first one is reported.
		this.timer = new Ping(timer, watch("the server's timer thread has not responded", timeout));
		this.leftBehind = watch("the disk has not completed a write to " + settings.dataDirectory(), timeout);
		this.node = watch("the Raft node has been blocked by the disk or by a deadlock", timeout);
		this.stateMachine = watch("the state machine has not applied any of the committed log entries", timeout);
		// Give the followers time to report a stalled disk or a full log before the
		// leader blames itself.
		Duration ofFollowers = Duration
			.ofNanos(Math.max(this.timeoutNanos, DiskMonitor.FULL_LOG_NANOS) + 2 * PERIOD_NANOS);
		this.replication = watch("the server is the Raft leader but has not committed any of the pending writes",
				ofFollowers.plus(settings.electionTimeout().multipliedBy(2)));
		network.forEach((thread) -> this.network
			.add(new Ping(thread, watch("a network thread of the cluster port has not responded", timeout))));
		this.background = new Ping(background, watch("the background thread that writes snapshots has not responded",
				timeout.multipliedBy(SLOW_TIMEOUTS)));
	}

	private Part watch(String problem, Duration limit) {
		Part part = new Part(problem, limit.toNanos());
		this.parts.add(part);
		return part;
	}

	/**
	 * Returns the reason why the server must be restarted, or {@code null} if the server
	 * should stay in service.
	 */
	@Nullable String check() {
		long now = this.clock.nanoTime();
		boolean late = now - this.checkedNanos > PERIOD_NANOS + PERIOD_NANOS / 2;
		this.checkedNanos = now;
		long elapsed = late ? PERIOD_NANOS / LATE_DISCOUNT : PERIOD_NANOS;
		this.timer.observe(elapsed);
		// Without a new sample, nothing is known about the other components.
		Progress progress = this.sample.getAndSet(null);
		if (progress != null) {
			observeDisks(progress, elapsed);
			observeThreads(progress, elapsed);
		}
		for (Part part : this.parts) {
			String problem = part.problem();
			if (problem != null) {
				return problem;
			}
		}
		if (progress != null) {
			reportDisks(progress);
		}
		boolean probe = progress != null && progress.leader() != null && progress.last() == progress.committed()
				&& (isDiskStalled() || progress.leader().stalledFollowers() > 0);
		// Ping the background thread less often, so that it can exit while it is idle.
		boolean pingBackground = this.background.part.stall.nanos() >= this.timeoutNanos;
		this.timer.thread.execute(() -> takeSample(probe, pingBackground));
		return null;
	}

	private void takeSample(boolean probe, boolean pingBackground) {
		this.timer.respond();
		this.network.forEach(Ping::send);
		if (pingBackground) {
			this.background.send();
		}
		this.sample.set(this.host.progress());
		if (probe) {
			// Only a write shows whether the disks of the other servers work.
			this.host.proposeEmptyWrite();
		}
	}

	/**
	 * Returns whether the disk has not completed a pending write for half of the stall
	 * timeout. May be called on any thread.
	 */
	boolean isDiskStalled() {
		return this.disk.nanos() >= this.timeoutNanos / 2;
	}

	private void observeDisks(Progress now, long elapsed) {
		boolean writing = now.writingVote() || now.last() > now.durable();
		// These timers cannot cause a restart, so they also count late checks in full.
		this.disk.observe(PERIOD_NANOS, writing, now.durable());
		this.uncommitted.observe(PERIOD_NANOS, now.last() > now.committed(), now.committed());
		this.sinceCommit.observe(PERIOD_NANOS, true, now.clusterCommitted());
		this.sinceLeaderRequest.observe(PERIOD_NANOS, true, now.leaderRequests());
		// Count only the time during which the other servers work. Disks that pause
		// together do not stop or resume at exactly the same moment.
		this.leftBehind.observe(elapsed, writing && othersWork(now), now.durable(), null);
	}

	/**
	 * Returns whether the other servers form a working quorum without this server's disk.
	 */
	private boolean othersWork(Progress now) {
		if (now.writingVote()) {
			// The node is locked and responds to no heartbeats. A leader that keeps
			// sending them has a quorum without this server.
			return this.sinceLeaderRequest.nanos() < this.timeoutNanos / 2;
		}
		// JRaft accepts no further log entries when too many are waiting for the disk,
		// so the commit index of a stalled leader may stop although its followers work.
		boolean allCommitted = now.leader() != null && now.last() == now.committed();
		return now.clusterCommitted() > now.durable()
				&& (allCommitted || this.sinceCommit.nanos() < this.timeoutNanos / 2);
	}

	private void observeThreads(Progress now, long elapsed) {
		// The state machine and the background thread can be waiting for the disk.
		boolean diskWorks = !isDiskStalled();
		boolean applying = now.committed() > now.applied();
		this.node.observe(elapsed, now.locked() && !now.writingVote(), now.durable() + now.applied(), null);
		this.stateMachine.observe(elapsed, applying && diskWorks, now.applied(), this.host.stateMachineThread());
		Leader leader = now.leader();
		boolean replicating = leader != null && !applying && (now.last() > now.committed() || leader.writesWaiting())
				&& leader.canReplicate() && leader.workingFollowers() + (diskWorks ? 1 : 0) >= leader.quorum();
		this.replication.observe(elapsed, replicating, now.committed() + ((leader != null) ? leader.confirmed() : 0),
				null);
		this.network.forEach((ping) -> ping.observe(elapsed));
		this.background.part.observe(elapsed, diskWorks, this.background.responses.get(), null);
	}

	/**
	 * Makes stalled disks visible while the server stays in service.
	 */
	private void reportDisks(Progress now) {
		long timeoutMillis = this.settings.stallTimeout().toMillis();
		int stalled = (now.leader() != null) ? now.leader().stalledFollowers() + (isDiskStalled() ? 1 : 0) : 0;
		this.host.rejectWrites((stalled > 0 && this.uncommitted.nanos() >= this.timeoutNanos)
				? ("writes are rejected because too many servers are waiting for their disks, and no write has been "
						+ "committed for %s ms (submarine.cluster.stall-timeout). Reads still work, and locks remain "
						+ "held. Check the storage of the servers. Writes resume automatically when the disks respond")
					.formatted(timeoutMillis)
				: null);
		boolean warn = this.disk.nanos() > this.timeoutNanos;
		if (warn && !this.warned) {
			logger.warn("The disk has not completed a write to {} for more than {} ms "
					+ "(submarine.cluster.stall-timeout). The server of cluster '{}' stays in service until the "
					+ "other servers have shown that they can commit writes without it. Check the storage.",
					this.settings.dataDirectory(), timeoutMillis, this.settings.displayName());
		}
		else if (!warn && this.warned) {
			logger.info("The disk is completing writes to {} again", this.settings.dataDirectory());
		}
		this.warned = warn;
	}

	/**
	 * A component whose stall causes a restart.
	 */
	private final class Part {

		private final String problem;

		private final long limitNanos;

		private final StallTimer stall = new StallTimer();

		/**
		 * The part of the stall during which the component's thread has used no CPU time.
		 */
		private final StallTimer blocked = new StallTimer();

		Part(String problem, long limitNanos) {
			this.problem = problem;
			this.limitNanos = limitNanos;
		}

		void observe(long elapsed, boolean hasWork, long position, @Nullable Thread thread) {
			boolean stalled = this.stall.observe(elapsed, hasWork, position) > 0;
			// Compare whole milliseconds, because a blocked thread may wake up briefly.
			long cpuMillis = (stalled && thread != null)
					? TimeUnit.NANOSECONDS.toMillis(Watchdog.this.host.cpuNanos(thread)) : 0;
			this.blocked.observe(elapsed, stalled, cpuMillis);
		}

		@Nullable String problem() {
			long exceeded = (this.blocked.nanos() >= this.limitNanos) ? this.limitNanos
					: (this.stall.nanos() >= SLOW_TIMEOUTS * this.limitNanos) ? SLOW_TIMEOUTS * this.limitNanos : 0;
			return (exceeded > 0) ? "%s for %s ms (submarine.cluster.stall-timeout)".formatted(this.problem,
					TimeUnit.NANOSECONDS.toMillis(exceeded)) : null;
		}

	}

	/**
	 * Monitors a thread by submitting tasks to it and counting how many have run.
	 */
	private static final class Ping {

		private final Executor thread;

		private final Part part;

		private final AtomicLong responses = new AtomicLong();

		private volatile @Nullable Thread responder;

		Ping(Executor thread, Part part) {
			this.thread = thread;
			this.part = part;
		}

		void send() {
			this.thread.execute(this::respond);
		}

		void respond() {
			this.responder = Thread.currentThread();
			this.responses.incrementAndGet();
		}

		void observe(long elapsed) {
			this.part.observe(elapsed, true, this.responses.get(), this.responder);
		}

	}

	/**
	 * A sample of the server's progress.
	 *
	 * @param last the last index of the log, including log entries that are not on disk
	 * yet
	 * @param durable the last log index on disk
	 * @param committed the commit index of this server
	 * @param applied the last applied log index
	 * @param clusterCommitted the highest commit index that this server has heard of,
	 * which can be beyond the end of its own log
	 * @param leaderRequests the number of requests that have arrived from Raft leaders
	 * @param locked whether the lock of the Raft node is unavailable
	 * @param writingVote whether the Raft node is writing its term and vote to disk
	 * @param leader the state of replication, or {@code null} if this server is not the
	 * leader
	 */
	record Progress(long last, long durable, long committed, long applied, long clusterCommitted, long leaderRequests,
			boolean locked, boolean writingVote, @Nullable Leader leader) {

		/**
		 * The progress of a server whose Raft node is not running.
		 */
		static final Progress NONE = new Progress(0, 0, 0, 0, 0, 0, false, false, null);

	}

	/**
	 * The part of a sample that exists only on the leader.
	 *
	 * @param quorum the number of servers that form a majority
	 * @param workingFollowers the number of followers that have recently reported a
	 * working disk
	 * @param stalledFollowers the number of followers that have recently reported a
	 * stalled disk
	 * @param confirmed the sum of the log indexes that the followers have acknowledged
	 * @param writesWaiting whether any writes are queued or in flight
	 * @param canReplicate {@code false} if replication is expected to show no progress,
	 * because a server is low on disk space or a follower needs a snapshot
	 */
	record Leader(int quorum, int workingFollowers, int stalledFollowers, long confirmed, boolean writesWaiting,
			boolean canReplicate) {
	}

	/**
	 * The services that the watchdog needs from its server.
	 */
	interface Host {

		/**
		 * Samples the server's progress. Called on the timer thread.
		 */
		Progress progress();

		/**
		 * Proposes a log entry that changes nothing. Called on the timer thread.
		 */
		void proposeEmptyWrite();

		/**
		 * Sets the reason why the leader must reject writes, or clears the reason. Must
		 * not block.
		 */
		void rejectWrites(@Nullable String reason);

		/**
		 * Returns the thread that applies the log, or {@code null} if it has not run yet.
		 */
		@Nullable Thread stateMachineThread();

		/**
		 * Returns the CPU time that the thread has used, or a constant if it is unknown.
		 */
		long cpuNanos(Thread thread);

	}

}
