package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;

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

	/**
	 * Describes a log whose newest configuration is this one, for database mode.
	 * <p>
	 * A server that has the joint configuration of a change from two to three voters
	 * usually cannot tell whether the other two have completed the change. The exception
	 * is the leader that has abandoned its own change, because every later leader needs
	 * this server to store a log entry of a later term first.
	 * @param abandonedChangeTerm the term in which this server started a membership
	 * change and stepped down before it proposed the final configuration, or 0
	 */
	public LocalLog describe(PeerId self, LogPosition position, long abandonedChangeTerm) {
		boolean abandoned = abandonedChangeTerm != 0 && abandonedChangeTerm == position.term();
		boolean essential = this.previous.isEmpty() ? isOneOfTwo(this.current, self)
				: isOneOfTwo(this.previous, self) && (abandoned || isOneOfTwo(this.current, self));
		List<List<Integer>> ids = Stream.of(this.current, this.previous)
			.filter((half) -> !half.isEmpty())
			.map((half) -> half.stream().map(PeerId::getIdx).toList())
			.toList();
		return new LocalLog(position, essential, all().equals(List.of(self)), false, self.getIdx(), ids);
	}

	private static boolean isOneOfTwo(List<PeerId> voters, PeerId self) {
		return voters.size() <= 2 && voters.contains(self);
	}

	private static boolean isMajority(List<PeerId> voters, Predicate<PeerId> agrees) {
		return voters.stream().filter(agrees).count() > voters.size() / 2;
	}

}
