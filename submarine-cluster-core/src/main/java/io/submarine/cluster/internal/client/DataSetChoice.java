package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the data set that a client works with. Each bootstrap, restore or recovery
 * makes a new one, and servers with old and new data may run side by side.
 * <p>
 * The first choice is the data set of the server in this process, or of most servers. It
 * stands until a recovery replaces it, or only servers with other data have answered for
 * three seconds. Confined to the client's thread, but for {@link #chosen}.
 */
final class DataSetChoice {

	private static final Logger logger = LoggerFactory.getLogger(DataSetChoice.class);

	static final long WAIT_NANOS = Duration.ofSeconds(3).toNanos();

	private final String cluster;

	/** The length of the server list; 0 with a DNS name. */
	private final int listed;

	private volatile long chosen;

	private final Set<Long> replaced = new HashSet<>();

	/** The data set of each server that serves, by its last answer. */
	private final Map<String, Long> reported = new HashMap<>();

	/** When other data was first reported after the last answer with the chosen data. */
	private @Nullable Long doubtedSince;

	private boolean conflictLogged;

	DataSetChoice(String cluster, int listed) {
		this.cluster = cluster;
		this.listed = listed;
	}

	/** 0 before the first choice. */
	long chosen() {
		return this.chosen;
	}

	/** Whether a server with this data set may be used. One without data has 0. */
	boolean allows(long dataSet) {
		return dataSet == 0 || (dataSet == this.chosen && !this.replaced.contains(dataSet));
	}

	/**
	 * Takes the status of a server that has a vote or expects one.
	 * @param serves whether the server has started
	 * @param local whether it runs in this process
	 * @param isLeaderlessSince whether all servers were asked after a moment, and none
	 * knows a leader of the chosen data set
	 */
	void answered(StatusReply reply, boolean serves, boolean local, LongPredicate isLeaderlessSince, long now) {
		long dataSet = reply.getDataSet();
		int half = ((this.listed > 0) ? this.listed : reply.getPeersCount()) / 2;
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
			// A server that a restore has left behind never finishes its start.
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
				logger.warn(
						"Cluster {}: the data was replaced. This process continues with data set {} of server {} instead of {}. Its leases are lost, and its watches and listeners get a gap",
						this.cluster, dataSet, reply.getSelf(), this.chosen);
				this.reported.clear();
				choose(dataSet);
			}
		}
	}

	/** The servers that were counted may have stopped since, so the wait is limited. */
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
					"Cluster {}: the servers have different data sets, {}. This process uses {}. Correct the list of servers, or stop those with the wrong data and move their directories away",
					this.cluster, this.reported, this.chosen);
		}
	}

}
