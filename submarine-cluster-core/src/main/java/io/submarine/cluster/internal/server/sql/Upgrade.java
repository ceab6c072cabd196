package io.submarine.cluster.internal.server.sql;

import java.time.Duration;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Raises a log of an earlier release to {@link FormatLevel#REQUIRED}, once the instances
 * of that release have stopped. An instance of this release appends nothing else below
 * that level, so every other row proves that an earlier release is running.
 * <p>
 * Safety does not depend on that observation. An earlier instance that was only frozen
 * stops at the row that raises the level, and its later rows are ignored.
 *
 * @param context the settings and the tables
 * @param follower a follower that has applied the log
 * @param replica the follower's replica
 * @param end the end of the runtime, which also ends the upgrade
 */
record Upgrade(LogContext context, LogFollower follower, Replica replica, Ending.Holder end) {

	/** The row that raises the level. Applying it twice does no harm. */
	static final RowContent ROW = RowContent.newBuilder()
		.setFormatLevel(FormatLevel.REQUIRED)
		.addCommands(Command.newBuilder().setConfigure(Configure.newBuilder().setFormatLevel(FormatLevel.REQUIRED)))
		.build();

	/** More than three heartbeats. */
	private static final Duration SILENCE = Duration.ofSeconds(5);

	private static final Duration POLL = Duration.ofMillis(100);

	private static final Logger logger = Loggers.get(Upgrade.class);

	/**
	 * Returns when the cluster has the required level, or the runtime has ended.
	 * @throws UnsuitableInstanceException if an earlier release is running
	 * @throws LogStoreException if the caller has to load the state again and retry
	 */
	void run() {
		RowId last = this.follower.anchor();
		long begun = this.context.clock().nanoTime();
		while (isNeeded()) {
			if (!this.follower.anchor().equals(last)) {
				throw new UnsuitableInstanceException(
						"An instance of an earlier release is using the cluster, and "
								+ "cannot work together with this release. This instance has changed nothing. Stop all "
								+ "instances of the earlier release, including clients, and then start this release.",
						null);
			}
			if (this.context.clock().nanoTime() - begun >= SILENCE.toNanos()) {
				raise(last);
				return;
			}
			this.context.scheduler().park(POLL);
			this.follower.poll();
		}
	}

	private boolean isNeeded() {
		return this.replica.state().formatLevel() < FormatLevel.REQUIRED && !this.end.hasHappened();
	}

	private void raise(RowId anchor) {
		long tag = this.context.scheduler().newRandom().nextLong();
		// The poll shows the outcome, which may also be the row of another instance.
		var _ = this.context.store().append(anchor, tag, this.context.identity().writer(), ROW.toByteString());
		this.follower.poll();
		if (isNeeded()) {
			throw new LogStoreException(Problem.UNAVAILABLE,
					"The database has not stored the row that raises the format level.", false, null);
		}
		if (!this.end.hasHappened()) {
			announce(this.context, this.replica.state());
		}
	}

	static void announce(LogContext context, ClusterState upgraded) {
		logger.info(
				"All instances of cluster '{}' have been upgraded, so the cluster now uses format level {}. "
						+ "From now on, you can downgrade to an older release only by restoring a backup.",
				context.settings().displayName(), upgraded.formatLevel());
	}

}
