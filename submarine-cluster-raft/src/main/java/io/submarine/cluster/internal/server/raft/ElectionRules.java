package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a server becomes a candidate, based on its state at one moment. Raft is
 * safe no matter when a server starts an election, so these rules affect only the
 * duration of a failover and the stability of a leader. Raft uses random timeouts for
 * that purpose (section 3.4 of Ongaro's dissertation, "Consensus: Bridging Theory and
 * Practice"). These rules additionally order the candidates, because a split vote costs
 * an election timeout.
 * <p>
 * All durations are in nanoseconds, and all times are readings of a monotonic clock.
 *
 * @param now the current time
 * @param timeout the configured election timeout
 * @param extension the time that is added to timeouts because servers have been slow
 * @param leaderContact when the last message from a leader arrived
 * @param leaderDown when the server last learned that its leader is down
 * @param voted when the server last voted for another candidate
 * @param yielded when the server last postponed its candidacy for another candidate
 * @param yieldedToLowerId whether that candidate has a lower peer ID
 * @param avoidsLeadership whether the server prefers that another server is elected
 * @param suspended whether the server must not become a candidate, for example because
 * its data set has been replaced
 */
record ElectionRules(long now, long timeout, long extension, long leaderContact, long leaderDown, long voted,
		long yielded, boolean yieldedToLowerId, boolean avoidsLeadership, boolean suspended) {

	/**
	 * The election timeout divided by this number is the delay of the first candidate
	 * after the leader has died. The other voters need that time to detect the failure.
	 */
	static final int FIRST_CANDIDATE_DIVISOR = 32;

	/**
	 * The election timeout divided by this number is the time between two candidates.
	 */
	private static final int TURN_DIVISOR = 8;

	/**
	 * The minimum time, in election timeouts, between two occasions on which a server
	 * postpones its own candidacy in favor of another candidate.
	 */
	private static final int YIELD_INTERVAL = 3;

	/**
	 * Returns the time from which the election timeout is measured. As in Raft, that is
	 * the last contact with a leader or the last vote. It is later if the server has
	 * yielded to another candidate, avoids leadership or must not be a candidate.
	 */
	long timeoutStart() {
		if (this.suspended) {
			return this.now;
		}
		long start = this.leaderContact + (this.avoidsLeadership ? YIELD_INTERVAL * this.timeout : 0);
		return later(start, later(this.yielded, this.voted));
	}

	/**
	 * Returns the time that is added to the election timeout. The timeout is extended
	 * only while the server waits for a leader or a candidate that may be slow. There is
	 * no such server after startup, or after the leader was found to be down.
	 */
	long timeoutExtension() {
		boolean waitsForNobody = this.suspended || timeoutStart() - this.leaderDown <= 0;
		return waitsForNobody ? 0 : this.extension;
	}

	/**
	 * Returns whether the last leader was found to be down and no message from any leader
	 * has arrived since. The result is only {@code true} for one election timeout. After
	 * that, the regular timeout has the same effect, and this server may have become the
	 * leader itself.
	 */
	boolean isLeaderDown() {
		return this.leaderDown - this.leaderContact > 0 && this.now - this.leaderDown < this.timeout;
	}

	/**
	 * Returns whether the server has heard from its leader within the extended election
	 * timeout, and has not found that leader to be down.
	 * @param knowsLeader whether the server knows the leader of its current term
	 */
	boolean followsLeader(boolean knowsLeader) {
		return knowsLeader && !isLeaderDown() && this.now - this.leaderContact < extendedTimeout();
	}

	/**
	 * Returns whether the server postpones its own candidacy when it grants a pre-vote.
	 * All followers lose their leader at the same time, so the vote would split if the
	 * server became a candidate during the election of a rival. The server yields rarely,
	 * so that a candidate that never wins cannot delay the other servers forever.
	 */
	boolean yields() {
		return this.now - this.yielded > YIELD_INTERVAL * extendedTimeout();
	}

	/**
	 * Returns whether a pre-vote that this server has been granted counts toward starting
	 * an election. It does not count if the server has heard from a leader again, because
	 * the election would depose that leader. It also does not count if the server has
	 * just yielded to a candidate with a lower ID, because two servers that grant each
	 * other's requests would otherwise split the vote.
	 */
	boolean countsGrantedPreVote(boolean knowsLeader) {
		boolean defers = this.yieldedToLowerId && this.now - this.yielded < extendedTimeout() / 2;
		return !defers && !followsLeader(knowsLeader);
	}

	/**
	 * Returns whether the election timeout would have expired if the server had been
	 * allowed to be a candidate since it started at the given time.
	 */
	boolean isElectionOverdue(long started) {
		return this.now - later(started, this.leaderContact) > this.timeout;
	}

	/**
	 * Returns whether a rival takes precedence when both servers have requested
	 * pre-votes. Any order works, provided that both servers agree on it.
	 */
	static boolean hasLowerId(String rival, PeerId self) {
		return rival.compareTo(self.toString()) < 0;
	}

	/**
	 * Returns whether the server may start an election before its timeout has expired.
	 */
	boolean mayElectEarly() {
		return !this.avoidsLeadership;
	}

	/**
	 * Returns the delays after which a voter tries to be elected when the leader has
	 * died. All followers detect that failure at about the same time, so they take turns.
	 * The failed leader is not given a turn.
	 * <p>
	 * A voter rejects pre-votes until it has detected the failure too, which takes longer
	 * if it is busy or has just resumed from a pause. The candidate therefore repeats its
	 * attempt during one election timeout.
	 */
	List<Long> delaysAfterFailure(List<PeerId> voters, @Nullable PeerId failed, PeerId self) {
		List<PeerId> survivors = new ArrayList<>(voters);
		survivors.remove(failed);
		long first = this.timeout / FIRST_CANDIDATE_DIVISOR + turn(survivors, self);
		return LongStream.rangeClosed(0, 4).mapToObj((retry) -> first + retry * this.timeout / 4).toList();
	}

	/**
	 * Returns how long a restarted server waits if it knows that no leader is running and
	 * that no other server competes. A short delay is needed, because JRaft treats the
	 * startup of a node as contact with a leader.
	 */
	long delayAfterRestart(long started) {
		return Math.max(0, started + this.timeout / 3 - this.now);
	}

	/**
	 * Returns how long a voter waits before it starts an overdue election. The suspension
	 * of elections tends to end on all voters at the same time, so they take turns.
	 */
	long delayAfterSuspension(List<PeerId> voters, PeerId self) {
		return this.timeout / TURN_DIVISOR + turn(voters, self);
	}

	/**
	 * Returns whether a former leader that has lost its quorum must move to a new term,
	 * which is always safe in Raft. That is necessary if the leader was the only voter
	 * and was adding other voters. After such a leader has stepped down, JRaft still
	 * checks the old configuration, in which the only voter has a leader lease that never
	 * expires. The server's election timeout would therefore never fire, and the other
	 * servers cannot be elected if their logs are shorter. A new term ends that lease.
	 */
	static boolean needsNewTerm(ConfigurationEntry newest, boolean knowsLeader) {
		return newest.getOldConf().size() == 1 && !knowsLeader;
	}

	private long turn(List<PeerId> candidates, PeerId self) {
		return Math.max(0, candidates.indexOf(self)) * this.timeout / TURN_DIVISOR;
	}

	private long extendedTimeout() {
		return this.timeout + this.extension;
	}

	private static long later(long one, long other) {
		return (other - one > 0) ? other : one;
	}

}
