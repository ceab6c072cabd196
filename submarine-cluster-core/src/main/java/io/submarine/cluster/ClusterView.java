package io.submarine.cluster;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster as seen by one instance at a point in time.
 *
 * @param cluster the name of the cluster
 * @param self the identity of this instance, which is the address for a server and the
 * name for a client
 * @param role the Raft role of this instance
 * @param status the availability of the cluster from the perspective of this instance
 * @param leader the address of the Raft leader, or {@code null} if this instance does not
 * know of a leader
 * @param term the Raft term, or 0 before the first election. The term can decrease when
 * the data is replaced, for example after a restore, so do not use it as a fencing token
 * @param revision the revision of the most recent change that this instance knows about
 * @param appliedIndex the index of the last Raft log entry that this instance's server
 * has applied, or 0 for a client
 * @param servers the addresses of the voting servers
 * @param staleness the time since this instance was last in contact with a Raft leader,
 * or zero if this instance is the leader
 * @param detail a one-sentence explanation of the status, or {@code null} if the status
 * is {@link ClusterStatus#AVAILABLE}
 */
public record ClusterView(String cluster, String self, RaftRole role, ClusterStatus status,
		@Nullable ServerAddress leader, long term, long revision, long appliedIndex, List<ServerAddress> servers,
		Duration staleness, @Nullable String detail) {

	public ClusterView {
		servers = List.copyOf(servers);
	}

}
