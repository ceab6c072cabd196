package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;

/**
 * The facts about a server's Raft log on which its votes depend. A configuration that the
 * server does not have is represented by an empty {@link ConfigurationEntry}.
 *
 * @param lastIndex the index of the last log entry, which may not be on disk yet
 * @param newest the newest configuration, whether or not it is committed
 * @param previous the configuration that precedes the newest one. If a snapshot has
 * replaced its log entry, it has the ID of the last log entry in that snapshot
 */
record LogSummary(long lastIndex, ConfigurationEntry newest, ConfigurationEntry previous) {

	/**
	 * Returns the ID of the last log entry. JRaft's leaders start each term with a
	 * configuration entry, so the newest configuration has the term of the last entry.
	 */
	LogId lastId() {
		return new LogId(this.lastIndex, this.newest.getId().getTerm());
	}

}
