package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Selects the data set that the client works with. Every bootstrap, restore or recovery
 * creates a data set with a new ID, so servers with old and new data may be running at
 * the same time.
 * <p>
 * Initially, the client selects the data set of the local server, or else the data set
 * that most servers report. It keeps that selection until a recovery replaces the data
 * set, or until only servers with a different data set have responded for three seconds.
 * In database mode, the client selects only the data set that the cluster row names.
 * <p>
 * Must be used only on the client thread, except for {@link #chosen} and
 * {@link #limitLockTrust}.
 */
final class DataSetChoice {

	private static final Logger logger = Loggers.get(DataSetChoice.class);

	static final long WAIT_NANOS = Duration.ofSeconds(3).toNanos();

	/**
	 * How long a data set is treated as replaced after the last such report, with DNS
	 * discovery. The instance that recovered the cluster by mistake can disappear before
	 * the original cluster overrules it, and the client must then return to that cluster.
	 */
	private static final long REPLACED_NANOS = Duration.ofSeconds(45).toNanos();

	private final String cluster;

	/**
	 * The number of servers in the configured server list, or 0 with DNS discovery.
	 */
	private final int listed;

	private volatile long chosen;

	private volatile long maxLockTrustMillis;

	/**
	 * The replaced data sets, each with the time at which a server last reported it as
	 * replaced.
	 */
	private final Map<Long, Long> replaced = new HashMap<>();

	/**
	 * The data sets that an older data set has replaced because it had kept its quorum.
	 * The claim of such a data set to have replaced the older one is void.
	 */
	private final Set<Long> overruled = new HashSet<>();

	/**
	 * The data set ID that each serving server reported in its latest status response, by
	 * server address.
	 */
	private final Map<String, Long> reported = new HashMap<>();

	/**
	 * The time at which a server first reported a different data set, or {@code null} if
	 * the selected data set has been confirmed since then.
	 */
	private @Nullable Long doubtedSince;

	private boolean conflictLogged;

	/**
	 * Supplies the last result of polling the database, or is {@code null} unless
	 * database mode is used.
	 */
	private final @Nullable Supplier<@Nullable Tables> database;

	DataSetChoice(String cluster, int listed) {
		this(cluster, listed, null);
	}

	DataSetChoice(String cluster, int listed, @Nullable Supplier<@Nullable Tables> database) {
		this.database = database;
		this.cluster = cluster;
		this.listed = listed;
	}

	boolean followsDatabase() {
		return this.database != null;
	}

	private @Nullable ClusterRow row() {
		Tables tables = (this.database != null) ? this.database.get() : null;
		return (tables != null) ? tables.row() : null;
	}

	/**
	 * Returns the ID of the selected data set, or 0 if none has been selected yet.
	 */
	long chosen() {
		return this.chosen;
	}

	/**
	 * Limits the given time to the lock trust that the selected data set has announced.
	 */
	Duration limitLockTrust(Duration wanted) {
		long limit = this.maxLockTrustMillis;
		return (limit != 0 && limit < wanted.toMillis()) ? Duration.ofMillis(limit) : wanted;
	}

	/**
	 * Returns whether the client may use a server that reports the given data set ID. A
	 * server that has no data yet reports 0, which is always allowed.
	 */
	boolean allows(long dataSet) {
		ClusterRow row = row();
		if (row != null && row.dataSet() > this.chosen) {
			return dataSet == 0;
		}
		return dataSet == 0 || (dataSet == this.chosen && !this.replaced.containsKey(dataSet));
	}

	/**
	 * Updates the selection with the status of a server that is a voter or expects to
	 * become one.
	 * @param serves whether the server has finished starting and is serving requests
	 * @param local whether the server runs in this process
	 * @param isLeaderlessSince tests whether all servers have been queried since a given
	 * time and none of them knows a leader for the selected data set
	 */
	void answered(StatusReply reply, boolean serves, boolean local, LongPredicate isLeaderlessSince, long now) {
		if (followsDatabase()) {
			followRow(reply, serves, isLeaderlessSince, now);
			return;
		}
		long dataSet = reply.getDataSet();
		int half = ((this.listed > 0) ? this.listed : reply.getPeersCount()) / 2;
		noteReplaced(dataSet, reply.getReplacesList(), now);
		if (serves) {
			this.reported.put(reply.getSelf(), dataSet);
		}
		else {
			this.reported.remove(reply.getSelf());
		}
		this.reported.values().removeAll(this.replaced.keySet());
		if (dataSet == 0 || this.replaced.containsKey(dataSet)) {
			return;
		}
		if (dataSet == this.chosen) {
			// A server that still has the data from before a restore never finishes
			// starting. Ignore such a server if a majority reports a different data set.
			if (serves || this.reported.size() - count(this.chosen) <= half) {
				this.doubtedSince = null;
			}
			logConflict();
		}
		else if (serves) {
			long since = (this.doubtedSince != null) ? this.doubtedSince : now;
			this.doubtedSince = since;
			boolean allAsked = isLeaderlessSince.test(since);
			if (this.chosen == 0) {
				chooseFirst(dataSet, half, local, allAsked, now - since >= WAIT_NANOS);
			}
			else if (this.replaced.containsKey(this.chosen) || (allAsked && now - since >= WAIT_NANOS)) {
				logger.warn("The data of cluster '{}' has been replaced, for example by a restore, a recovery or a "
						+ "new bootstrap. This instance now uses data set {}, reported by server {}, instead of "
						+ "data set {}. All leases of this instance are lost, and its watches and listeners will "
						+ "be notified of a gap in the change feed.", this.cluster, dataSet, reply.getSelf(),
						this.chosen);
				this.reported.clear();
				choose(dataSet);
			}
		}
		if (dataSet == this.chosen) {
			this.maxLockTrustMillis = reply.getMaxLockTrustMillis();
		}
	}

	/**
	 * Selects the data set of the cluster row as soon as a server serves it. A row with
	 * an earlier data set may be a stale read, so it is followed only after the selected
	 * data set has had no leader for some time.
	 */
	private void followRow(StatusReply reply, boolean serves, LongPredicate isLeaderlessSince, long now) {
		ClusterRow row = row();
		long dataSet = reply.getDataSet();
		if (row == null || dataSet == 0 || dataSet != row.dataSet() || !serves) {
			return;
		}
		if (dataSet < this.chosen) {
			long since = (this.doubtedSince != null) ? this.doubtedSince : now;
			this.doubtedSince = since;
			if (now - since < WAIT_NANOS || !isLeaderlessSince.test(since)) {
				return;
			}
		}
		if (this.chosen != 0 && dataSet != this.chosen) {
			logger
				.warn("Cluster '{}' continues with data set {} instead of {} after a takeover. All locks and leases of "
						+ "this instance are lost, and its watches and listeners will be notified of a gap in the "
						+ "change feed.", this.cluster, dataSet, this.chosen);
		}
		// A takeover waits only for the lock time in the row.
		long announced = reply.getMaxLockTrustMillis();
		this.maxLockTrustMillis = Math.max(1,
				(announced != 0) ? Math.min(announced, row.lockMillis()) : row.lockMillis());
		choose(dataSet);
	}

	private void noteReplaced(long dataSet, List<Long> replaces, long now) {
		if (this.listed == 0) {
			this.replaced.values().removeIf((reportedNanos) -> now - reportedNanos > REPLACED_NANOS);
		}
		if (this.overruled.contains(dataSet)) {
			return;
		}
		for (long other : replaces) {
			if (other > dataSet && this.overruled.add(other)) {
				this.replaced.remove(dataSet);
			}
		}
		replaces.forEach((other) -> this.replaced.put(other, now));
	}

	/**
	 * Makes the initial selection once enough servers have responded. The wait is
	 * bounded, because servers that were counted earlier may have stopped in the
	 * meantime.
	 */
	private void chooseFirst(long dataSet, int half, boolean local, boolean allAsked, boolean late) {
		int count = count(dataSet);
		boolean most = this.reported.values().stream().allMatch((other) -> count(other) <= count);
		if (local || late || count > half || (allAsked && most)) {
			choose(dataSet);
		}
	}

	private int count(long dataSet) {
		return Collections.frequency(this.reported.values(), dataSet);
	}

	private void choose(long dataSet) {
		this.chosen = dataSet;
		this.doubtedSince = null;
		this.conflictLogged = false;
		logConflict();
	}

	private void logConflict() {
		if (!this.conflictLogged && count(this.chosen) < this.reported.size()) {
			this.conflictLogged = true;
			logger.error(
					"The servers of cluster '{}' do not share the same data, because they report different "
							+ "data set IDs: {}. This instance uses data set {} and ignores servers with other data. "
							+ "Correct the server addresses in submarine.server.addr, or stop the servers that have "
							+ "the wrong data and rename their data directories.",
					this.cluster, this.reported, this.chosen);
		}
	}

}
