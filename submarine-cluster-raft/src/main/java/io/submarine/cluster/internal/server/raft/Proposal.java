package io.submarine.cluster.internal.server.raft;

import java.nio.ByteBuffer;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * A log entry that this leader has passed to JRaft, which reports a failure through this
 * closure.
 *
 * @param entry the commands
 * @param notLeader supplies the rejection for a server that is not the leader
 */
public record Proposal(GroupCommit.LogEntry entry, Supplier<Refusal> notLeader) implements Closure {

	public Task toTask(long term) {
		return new Task(ByteBuffer.wrap(this.entry.content().toByteArray()), this, term);
	}

	@Override
	public void run(Status status) {
		this.entry.failed(refusalFor(status));
	}

	private Refusal refusalFor(Status status) {
		if (!isCertainlyNotProposed(status)) {
			return RequestRefusals.inDoubt(String.valueOf(status.getErrorMsg()));
		}
		// JRaft returns EBUSY both when its log is overloaded and during a leadership
		// transfer. Only the message distinguishes the two cases.
		return (status.getRaftError() == RaftError.EBUSY
				&& !String.valueOf(status.getErrorMsg()).contains("leadership"))
						? RequestRefusals.unavailable(
								"the leader cannot write its Raft log to disk fast enough: " + status.getErrorMsg())
						: this.notLeader.get();
	}

	/**
	 * Returns whether the status proves that the log entry was never appended to the log.
	 * JRaft uses {@code EPERM} both for that case and for log entries that were appended
	 * before the leader stepped down, which may still be committed. Only the error
	 * message distinguishes the two cases, so an unrecognized message is treated as an
	 * unknown outcome.
	 */
	private static boolean isCertainlyNotProposed(Status status) {
		if (status.getRaftError() == RaftError.EPERM) {
			String message = String.valueOf(status.getErrorMsg());
			return message.equals("Is not leader.") || message.startsWith("expected_term=");
		}
		return status.getRaftError() == RaftError.EBUSY || status.getRaftError() == RaftError.ENODESHUTDOWN;
	}

}
