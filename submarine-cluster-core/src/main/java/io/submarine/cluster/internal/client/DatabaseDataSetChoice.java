package io.submarine.cluster.internal.client;

import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Selects only the data set that the cluster row in the database names.
 */
final class DatabaseDataSetChoice implements DataSetChoice {

	private static final Logger logger = Loggers.get(DatabaseDataSetChoice.class);

	private final String cluster;

	private final Supplier<@Nullable Tables> lastPoll;

	private final Runnable requestPoll;

	private volatile long chosen;

	private long history;

	private volatile long maxLockTrustMillis;

	/**
	 * The time at which the row first named an earlier data set, or {@code null} if the
	 * selected data set has been confirmed since then.
	 */
	private @Nullable Long doubtedSince;

	/**
	 * Creates an instance that has not selected a data set.
	 * @param requestPoll makes the next poll of the database happen soon
	 */
	DatabaseDataSetChoice(String cluster, Supplier<@Nullable Tables> lastPoll, Runnable requestPoll) {
		this.cluster = cluster;
		this.lastPoll = lastPoll;
		this.requestPoll = requestPoll;
	}

	@Override
	public long chosen() {
		return this.chosen;
	}

	@Override
	public long history() {
		return this.history;
	}

	@Override
	public long maxLockTrustMillis() {
		return this.maxLockTrustMillis;
	}

	@Override
	public boolean allows(long dataSet) {
		ClusterRow row = row();
		boolean replaced = row != null && row.dataSet() > this.chosen;
		return dataSet == 0 || (dataSet == this.chosen && !replaced);
	}

	@Override
	public @Nullable Long requiredBy(ReportedStatus localServer) {
		// The local server may not have noticed a takeover yet.
		return null;
	}

	/**
	 * Selects the data set of the cluster row as soon as a server serves it. A row with
	 * an earlier data set may be a stale read, so it is followed only after the selected
	 * data set has had no leader for some time.
	 */
	@Override
	public void answered(StatusReply reply, boolean serves, boolean local, LongPredicate isLeaderlessSince, long now) {
		ClusterRow row = row();
		long dataSet = reply.getDataSet();
		if (row != null && dataSet > row.dataSet()) {
			// The locks of this instance may not last until the next regular poll.
			this.requestPoll.run();
		}
		if (row == null || dataSet != row.dataSet() || !serves || reply.getHistory() == 0) {
			return;
		}
		if (dataSet < this.chosen) {
			long since = (this.doubtedSince != null) ? this.doubtedSince : now;
			this.doubtedSince = since;
			if (now - since < WAIT_NANOS || !isLeaderlessSince.test(since)) {
				return;
			}
		}
		if (this.history != 0 && reply.getHistory() != this.history) {
			// Each lock, lease and listener that is affected logs its own warning.
			logger
				.info("Cluster '{}' continues after a takeover. Any locks and leases that this instance held are lost, "
						+ "and its watches and listeners are notified of a gap in the change feed.", this.cluster);
		}
		// A takeover waits only for the lock time in the row.
		long announced = reply.getMaxLockTrustMillis();
		this.maxLockTrustMillis = Math.max(1,
				(announced != 0) ? Math.min(announced, row.lockMillis()) : row.lockMillis());
		this.history = reply.getHistory();
		this.chosen = dataSet;
		this.doubtedSince = null;
	}

	private @Nullable ClusterRow row() {
		Tables tables = this.lastPoll.get();
		return (tables != null) ? tables.row() : null;
	}

}
