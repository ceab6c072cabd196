package io.submarine.cluster.internal.server;

import com.alipay.sofa.jraft.entity.Task;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.raft.CommitNotifier;
import io.submarine.cluster.internal.server.write.GroupCommit;
import org.jspecify.annotations.Nullable;

/**
 * Gives {@link GroupCommit} access to the other components of the {@link ServerRuntime}.
 */
record RuntimeCommitHost(ServerRuntime server, CommitNotifier followers) implements GroupCommit.Host {

	private static final Refusal LOGINS_SAVED = RequestRefusals
		.unavailable("the leader has yet to record in the database that any logins that are saved there are outdated");

	@Override
	public @Nullable Refusal refusal(Command command, long term) {
		return (this.server.replica.state().mayChangeLogins(command)
				&& !this.server.factory.lifecycle.mode().requestChangeOfLogins(this.server.voters.dataSet(), term))
						? LOGINS_SAVED : null;
	}

	@Override
	public boolean propose(Task entry) {
		return this.server.node.apply(entry);
	}

	@Override
	public long logMillis() {
		return this.server.clock.getAsLong();
	}

	@Override
	public Refusal notLeader() {
		return RequestRefusals.notLeader(this.server.status.leader());
	}

	@Override
	public boolean hasSessionEnded(long session) {
		return this.server.replica.state().hasLeaseEnded(session);
	}

	@Override
	public void proposed(int commands) {
		this.followers.proposed();
		this.server.instrumentation.proposed(commands);
	}

	@Override
	public void idle() {
		if (this.server.status.peers().size() > 1) {
			this.followers.committed(this.server.replica.appliedIndex());
		}
	}

}
