package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;

/**
 * The voters of the latest configuration in a server's Raft log. Raft uses this
 * configuration whether or not it has been committed.
 *
 * @param current the voters; during a membership change, the new voters
 * @param previous the old voters during a membership change (joint consensus), or an
 * empty list otherwise
 */
public record Voters(List<PeerId> current, List<PeerId> previous) {

	/**
	 * Returns a configuration with the given voters and no membership change in progress.
	 */
	public static Voters of(List<PeerId> voters) {
		return new Voters(voters, List.of());
	}

	/**
	 * Returns all voters. During a membership change, this is the union of the old and
	 * the new voters.
	 */
	public List<PeerId> all() {
		return this.previous.isEmpty() ? this.current
				: Stream.concat(this.current.stream(), this.previous.stream()).distinct().toList();
	}

	/**
	 * Returns whether the voters that match the predicate form a quorum. During a
	 * membership change, a quorum requires a majority of both the old and the new voters.
	 */
	boolean isQuorum(Predicate<PeerId> agrees) {
		return isMajority(this.current, agrees) && (this.previous.isEmpty() || isMajority(this.previous, agrees));
	}

	private static boolean isMajority(List<PeerId> voters, Predicate<PeerId> agrees) {
		return voters.stream().filter(agrees).count() > voters.size() / 2;
	}

}
