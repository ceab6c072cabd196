package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a follower handles an AppendEntries request, in addition to Raft's own
 * rules, which JRaft applies. Raft tolerates lost messages, so rejecting a request is
 * always safe.
 */
final class AppendRules {

	private AppendRules() {
	}

	/**
	 * Decides whether a follower has room for a request. A follower without room rejects
	 * log entries but keeps following its leader, because a failed disk write would stop
	 * its JRaft node.
	 * @param noSpace whether the disk is full
	 * @param logFull whether the log has reached its maximum size
	 * @param voter whether the follower is a voter, as opposed to a new server
	 */
	static Admission admit(AppendEntriesRequest request, boolean noSpace, boolean logFull, boolean voter) {
		if (noSpace && !voter) {
			// A new server rejects heartbeats too. Otherwise, the leader would wait
			// forever for that server to catch up.
			return Admission.REJECT;
		}
		// The first log entry of a new leader is accepted even if the log is full.
		// Otherwise, nothing could be committed after a restart, and so no snapshot
		// could be taken to compact the log.
		boolean startsTerm = request.getPrevLogTerm() != request.getTerm();
		if (!noSpace && (!logFull || startsTerm)) {
			return Admission.ACCEPT;
		}
		if (request.getEntriesCount() > 0) {
			return Admission.REJECT;
		}
		// A probe has an empty data field, whereas a heartbeat has none.
		return request.hasData() ? Admission.REJECT_IF_LOGS_MATCH : Admission.ACCEPT;
	}

	/**
	 * Returns whether JRaft handles a request of the current leader without reading the
	 * disk, which it does if the request refers to an older log entry.
	 */
	static boolean continuesLog(AppendEntriesRequest request, long lastIndex) {
		// The previous log index in a heartbeat does not include a log entry that is
		// still in flight, so it may be one less than the last index.
		long oldest = (request.getEntriesCount() == 0) ? lastIndex - 1 : lastIndex;
		return request.getPrevLogIndex() >= oldest;
	}

	/**
	 * Returns whether JRaft has recognized the sender as the current leader, even if the
	 * logs do not match.
	 * @param response JRaft's response, or {@code null} if JRaft has accepted log entries
	 * and responds once they are on disk
	 */
	static boolean isFromCurrentLeader(AppendEntriesRequest request, @Nullable Message response) {
		return response == null
				|| (response instanceof AppendEntriesResponse answer && answer.getTerm() == request.getTerm());
	}

	/**
	 * Returns how far a follower may apply its log, given that the log of the leader of a
	 * term is committed up to an index. A log that ends with an entry of that term is a
	 * prefix of the leader's log. Any other log may contain entries that the leader will
	 * replace.
	 * @param stored the last log entry on the follower's disk. Entries that are only in
	 * memory do not count, because JRaft could read the entries that they replace
	 */
	static long committedPrefix(LogId stored, long term, long commitIndex) {
		return (stored.getTerm() == term) ? Math.min(stored.getIndex(), commitIndex) : 0;
	}

	enum Admission {

		/**
		 * JRaft handles the request.
		 */
		ACCEPT,

		/**
		 * JRaft handles a probe, with which the leader searches for the end of the
		 * follower's log. A negative response is passed on, so that the search continues.
		 * A positive response is replaced with a rejection, so that the leader sends no
		 * log entries.
		 */
		REJECT_IF_LOGS_MATCH,

		/**
		 * The request is rejected for lack of disk space.
		 */
		REJECT

	}

}
