package io.submarine.cluster.internal.server.write;

import java.util.function.Predicate;

import com.alipay.sofa.jraft.entity.Task;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.raft.Proposal;

/** A stub server that passes proposed log entries to the test instead of a Raft log. */
record TestHost(Predicate<Task> log, Runnable onIdle) implements GroupCommit.Host {

	TestHost(Predicate<Task> log) {
		this(log, () -> {
		});
	}

	@Override
	public boolean propose(GroupCommit.LogEntry entry, long term) {
		return this.log.test(new Proposal(entry, this::notLeader).toTask(term));
	}

	@Override
	public long logMillis() {
		return 77;
	}

	@Override
	public Refusal notLeader() {
		return RequestRefusals.notLeader(null);
	}

	@Override
	public boolean hasSessionEnded(long session) {
		return false;
	}

	@Override
	public void proposed(int commands) {
	}

	@Override
	public void idle() {
		this.onIdle.run();
	}

}
