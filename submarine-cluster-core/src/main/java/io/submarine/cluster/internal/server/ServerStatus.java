package io.submarine.cluster.internal.server;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a server's status: which server it believes to be the Raft leader,
 * and which requests it currently rejects.
 *
 * @param leading whether this server is the Raft leader
 * @param client whether this server does not participate in the cluster, so that the
 * instance acts as a client
 * @param leader the Raft leader, or {@code null} if none is known
 * @param term the leader's term, or the last known term
 * @param status the overall status
 * @param detail a description of the current problem, or {@code null} if there is none
 * @param writeRefusal the reason for rejecting writes regardless of whether this server
 * is the leader, or {@code null}
 * @param linearizableReadRefusal the reason for rejecting linearizable reads, or
 * {@code null}
 * @param localReadRefusal the reason for rejecting local reads, or {@code null}
 */
public record ServerStatus(boolean leading, boolean client, @Nullable ServerAddress leader, long term,
		ClusterStatus status, @Nullable String detail, @Nullable Refusal writeRefusal,
		@Nullable Refusal linearizableReadRefusal, @Nullable Refusal localReadRefusal) {

	@Nullable Refusal readRefusal(Query.Consistency consistency) {
		return (consistency != Query.Consistency.LOCAL) ? this.linearizableReadRefusal : this.localReadRefusal;
	}

	/**
	 * Returns the reason why this server does not renew leases, or {@code null} if it
	 * does. A leader that is low on disk space rejects writes but still renews leases.
	 */
	public @Nullable Refusal renewalRefusal() {
		return (this.linearizableReadRefusal != null || this.leading) ? this.linearizableReadRefusal
				: RequestRefusals.notLeader(this.leader);
	}

}
