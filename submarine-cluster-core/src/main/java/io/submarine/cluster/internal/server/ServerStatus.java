package io.submarine.cluster.internal.server;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Who leads the cluster as far as this server knows, and what the server refuses now.
 *
 * @param leading whether this server leads
 * @param client whether this server has no part in the cluster, so that its process is a
 * client
 * @param leader the leader, if one is known
 * @param term the leader's term, or the last one known
 * @param status the status in one word
 * @param detail what is wrong, if something is
 * @param writeRefusal why changes are refused, whether this server leads or not
 * @param linearizableReadRefusal why linearizable reads are refused
 * @param localReadRefusal why local reads are refused
 */
record ServerStatus(boolean leading, boolean client, @Nullable ServerAddress leader, long term, ClusterStatus status,
		@Nullable String detail, @Nullable Refusal writeRefusal, @Nullable Refusal linearizableReadRefusal,
		@Nullable Refusal localReadRefusal) {

	@Nullable Refusal readRefusal(Query.Consistency consistency) {
		return (consistency != Query.Consistency.LOCAL) ? this.linearizableReadRefusal : this.localReadRefusal;
	}

	/**
	 * Why this server does not renew leases. A leader that is short of disk space refuses
	 * changes, but renews leases.
	 */
	@Nullable Refusal renewalRefusal() {
		return (this.linearizableReadRefusal != null || this.leading) ? this.linearizableReadRefusal
				: RequestRefusals.notLeader(this.leader);
	}

}
