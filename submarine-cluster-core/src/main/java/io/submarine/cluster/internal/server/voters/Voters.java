package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;

/**
 * The voters of the newest configuration in a server's log, committed or not. Raft acts
 * on these.
 *
 * @param current the voters; during a change, those after it
 * @param previous during a change, the voters before it; else empty
 */
public record Voters(List<PeerId> current, List<PeerId> previous) {

	/** Voters that are not being changed. */
	public static Voters of(List<PeerId> voters) {
		return new Voters(voters, List.of());
	}

	/** All whose vote counts. */
	public List<PeerId> all() {
		return this.previous.isEmpty() ? this.current
				: Stream.concat(this.current.stream(), this.previous.stream()).distinct().toList();
	}

	/** A change needs a majority of the voters before it, and of those after it. */
	boolean isQuorum(Predicate<PeerId> agrees) {
		return isMajority(this.current, agrees) && (this.previous.isEmpty() || isMajority(this.previous, agrees));
	}

	private static boolean isMajority(List<PeerId> voters, Predicate<PeerId> agrees) {
		return voters.stream().filter(agrees).count() > voters.size() / 2;
	}

}
