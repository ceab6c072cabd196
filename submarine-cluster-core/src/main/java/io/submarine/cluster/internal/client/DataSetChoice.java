package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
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
 * <p>
 * Must be used only on the client thread, except for {@link #chosen} and
 * {@link #limitLockTrust}.
 */
final class DataSetChoice {

	/**
	 * How long the selected data set must be in doubt before the client abandons it
	 * without proof that it has been replaced.
	 */
	static final long WAIT_NANOS = Duration.ofSeconds(3).toNanos();

	private static final Logger logger = Loggers.get(DataSetChoice.class);

	private final String cluster;

	/**
	 * The number of servers in the configured server list.
	 */
	private final int listed;

	private volatile long chosen;

	private volatile long maxLockTrustMillis;

	/**
	 * The data sets that a recovery has replaced.
	 */
	private final Set<Long> replaced = new HashSet<>();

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

	private final LogLimiter conflictMessage = new LogLimiter();

	DataSetChoice(String cluster, int listed) {
		this.cluster = cluster;
		this.listed = listed;
	}

	/**
	 * Returns the ID of the selected data set, or 0 if none has been selected yet.
	 */
	long chosen() {
		return this.chosen;
	}

	/**
	 * Limits the given time to how long the selected data set lets a holder trust a lock.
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
		return dataSet == 0 || (dataSet == this.chosen && !this.replaced.contains(dataSet));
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
		long dataSet = reply.getDataSet();
		int half = this.listed / 2;
		this.replaced.addAll(reply.getReplacesList());
		if (serves) {
			this.reported.put(reply.getSelf(), dataSet);
		}
		else {
			this.reported.remove(reply.getSelf());
		}
		this.reported.values().removeAll(this.replaced);
		if (dataSet == 0 || this.replaced.contains(dataSet)) {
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
			else if (this.replaced.contains(this.chosen) || (allAsked && now - since >= WAIT_NANOS)) {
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
		this.conflictMessage.reset();
		logConflict();
	}

	private void logConflict() {
		if (count(this.chosen) < this.reported.size() && this.conflictMessage.once()) {
			logger.error(
					"The servers of cluster '{}' do not share the same data, because they report different "
							+ "data set IDs: {}. This instance uses data set {} and ignores servers with other data. "
							+ "Correct the server addresses in submarine.server.addr, or stop the servers that have "
							+ "the wrong data and rename their data directories.",
					this.cluster, this.reported, this.chosen);
		}
	}

}
