package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.raft.PeerMonitor;
import io.submarine.cluster.internal.server.storage.LockTrustFile;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * The work that a running server repeats. It runs on the timer thread, which passes
 * everything that may block to other threads.
 */
record PeriodicChecks(ServerParts parts, LockTrustFile lockTrust, StateChecksums checksums, CorruptionCheck corruption,
		ClusterConfigurer configurer, RoleChanges roles, LeaderContact leaderContact, CatchUpMonitor newcomers,
		PeerMonitor peers) {

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long DISK_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	void start() {
		this.parts.usage().update();
		AtomicBoolean diskCheckQueued = new AtomicBoolean();
		this.parts.ticker()
			.start(List.of(this.parts.reader()::tick, this::tick, this.parts.voters()::tick,
					this.parts.liveness()::tick,
					every(DISK_CHECK_NANOS,
							() -> this.parts.threads().disk().scheduleOnce(diskCheckQueued, this::checkDisk, 0)),
					every(SECOND_NANOS, this.parts.relay()::expire), every(SECOND_NANOS, this::upkeep)));
	}

	/**
	 * Returns a check for a task that has no exact deadline. The task runs during ticks
	 * that take place anyway, so it never wakes the timer thread.
	 * @param nanos the average interval
	 */
	private static LongSupplier every(long nanos, Runnable task) {
		AtomicLong lastNanos = new AtomicLong(Clock.SYSTEM.nanoTime() - nanos);
		return () -> {
			long now = Clock.SYSTEM.nanoTime();
			long elapsed = now - lastNanos.get();
			if (elapsed >= nanos) {
				// Keep the average rate, because some tasks measure time by counting
				// their runs.
				lastNanos.set(now - Math.min(elapsed - nanos, nanos / 4));
				task.run();
			}
			return Long.MAX_VALUE;
		};
	}

	private void upkeep() {
		this.parts.threads().background().execute(this.parts.directory()::tidyLog);
		this.parts.threads().background().execute(this.parts.usage()::update);
		this.parts.threads().background().execute(this::storeLockTrust);
		this.peers.check();
		compareState();
		this.newcomers.check(SECOND_NANOS);
		if (this.parts.status().now().leading()) {
			this.configurer.configure();
		}
	}

	/**
	 * Runs the periodic status checks and returns the number of nanoseconds until the
	 * next call is needed.
	 */
	private long tick() {
		this.parts.snapshots().tick();
		this.parts.reports().check(this.parts.status().peers().size(), this.parts.node()::alive);
		boolean reachesLeader = this.leaderContact.check(Clock.SYSTEM.nanoTime());
		this.parts.status().update();
		if (reachesLeader) {
			this.roles.catchUp();
		}
		ServerStatus now = this.parts.status().now();
		if (now.leading() && this.parts.status().peers().size() > 1) {
			this.parts.commits().setRoundTrip(this.parts.raft().quorumRoundTripNanos());
			// An idle leader must not step down because its followers are busy.
			this.parts.ticker().timeoutExtension().recordDelay(this.parts.raft().quorumDelayNanos());
		}
		this.parts.transfer().check(Clock.SYSTEM.nanoTime(), now.leading());
		if (now.client()) {
			this.parts.relay().disconnect(RequestHandler.NO_RELAY);
		}
		boolean settled = now.status() == ClusterStatus.AVAILABLE && now.leader() != null
				&& this.parts.reports().allHaveDiskSpace()
				&& !(now.leading() && this.parts.transfer().avoidsLeadership());
		return settled ? Long.MAX_VALUE : 0;
	}

	/**
	 * Stores the longest lock trust of the other servers. The value from before the
	 * restart is kept until this server knows the limit of the current Raft leader.
	 */
	private void storeLockTrust() {
		if (this.parts.status().now().leading() || this.parts.reports().lockTrustMillisOfLeader() != 0) {
			long longest = this.parts.reports().longestLockTrustMillis();
			try {
				this.lockTrust.store((longest > this.parts.settings().recoveryDelay().toMillis()) ? longest : 0);
			}
			catch (IOException ex) {
				this.parts.failure()
					.report("the server cannot record how long the other servers trust locks: " + ex, ex, false);
			}
		}
	}

	/**
	 * Drives the {@link CorruptionCheck}, and takes this server out of service if its
	 * state differs from the majority. Called once per second.
	 */
	private void compareState() {
		this.checksums.tick(this.parts.node().lastApplied(), TimeUnit.SECONDS.toMillis(1));
		if (!this.corruption.isPending()) {
			return;
		}
		Map<ServerAddress, ServerReport> recent = this.parts.reports()
			.since(Clock.SYSTEM.nanoTime() - ServerReports.VALID_NANOS);
		String reason = this.corruption.compare(Objects.requireNonNull(recent.get(this.parts.address())),
				recent.values());
		this.parts.status().disputed(this.corruption.isDisputed());
		if (reason != null) {
			this.parts.threads().raft().execute(() -> diverged(reason));
		}
		else if (this.corruption.isPending()) {
			this.parts.reports().ask(this.parts.voters().otherVoters(), this.parts.voters()::decideSoon);
		}
	}

	/**
	 * Fails this server because its state differs from the majority. The marker file is
	 * written first, because a failed server is restarted automatically and must not
	 * start with the same data. If the marker cannot be written, the failure is reported
	 * as permanent.
	 */
	private void diverged(String reason) {
		try {
			this.parts.directory().markers().markDiverged(reason);
			this.parts.failure().report(reason);
		}
		catch (IOException ex) {
			this.parts.failure()
				.report(reason + ". Stop this instance and move its data directory to a backup location", ex, true);
		}
	}

	private void checkDisk() {
		if (this.parts.directory().hasVanished()) {
			// Writes to the open files would still succeed, but the data would be
			// missing after a restart.
			this.parts.failure()
				.report("the server's files in %s were deleted or moved"
					.formatted(this.parts.settings().dataDirectory()));
			return;
		}
		this.parts.reports().disk().check();
		this.parts.reports().disk().checkLog(Clock.SYSTEM.nanoTime());
		if (this.parts.reports().disk().problem() != null) {
			this.parts.ticker().tickSoon();
		}
	}

}
