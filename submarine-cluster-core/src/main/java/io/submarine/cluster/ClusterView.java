package io.submarine.cluster;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A cluster as one process sees it at one moment.
 *
 * @param cluster the name of the cluster
 * @param self this process: the address of a server, the name of a client
 * @param role the role of this process
 * @param status what the cluster can do for this process
 * @param leader the leader; {@code null} if this process knows no leader
 * @param term the Raft term; 0 before the first election
 * @param revision the revision of the newest change that this process knows of
 * @param appliedIndex the Raft log index that its server has applied; 0 in a client
 * @param peers the voting servers
 * @param staleness the time since the last contact with a leader; zero on the leader
 * @param detail the reason for the status, in one sentence; {@code null} if it is
 * available
 */
public record ClusterView(String cluster, String self, ClusterRole role, ClusterStatus status,
		@Nullable ServerAddress leader, long term, long revision, long appliedIndex, List<ServerAddress> peers,
		Duration staleness, @Nullable String detail) {

	public ClusterView {
		peers = List.copyOf(peers);
	}

}
