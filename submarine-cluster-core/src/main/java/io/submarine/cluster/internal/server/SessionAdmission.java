package io.submarine.cluster.internal.server;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SessionDemand;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the save of a session for which a full quota would log out another user. The
 * decision is made before the write enters the log, so all servers apply the log in the
 * same way regardless of their release. This class is thread-safe.
 */
public final class SessionAdmission {

	/**
	 * Replaces a rejected save, and fails on a key that never exists. A refusal would end
	 * the client's flow, and could not tell whether an earlier attempt was applied. The
	 * result of the deletion distinguishes the reply from that of a conflict.
	 */
	private static final Transaction REJECTION = rejection(Keys.TRANSIENT + "rejected");

	/** The growth of the admitted saves that have no reply yet. */
	private final AtomicLong inFlight = new AtomicLong();

	private static Transaction rejection(String key) {
		Transaction.Builder transaction = Transaction.newBuilder();
		transaction.addCompareBuilder().setKey(key).setVersion(1);
		transaction.addFailureBuilder().getDeleteBuilder().setKey(key);
		return transaction.build();
	}

	Decision decide(Command command, Supplier<ClusterState> state) {
		Transaction save = command.getTransaction();
		if (!command.getReservedKeys() || save.getSuccessCount() == 0
				|| save.getSuccess(0).getPut().getQuota() != Quota.SESSIONS) {
			return new Decision(command, 0, null);
		}
		synchronized (this) {
			// In the opposite order, a save that is applied in between would be missed.
			long pending = this.inFlight.get();
			SessionDemand demand = SessionDemand.of(state.get(), save);
			long growth = Math.max(0, demand.growth());
			long bytes = demand.used() + pending + growth;
			Failure full = Failure.newBuilder()
				.setCode(Failure.Code.STORE_FULL)
				.setRule(Failure.Rule.QUOTA_SIZE)
				.setSubject(Quota.SESSIONS.name())
				.setActual(bytes)
				.setBound(demand.allowed())
				.build();
			if (growth > 0 && bytes > demand.allowed()) {
				return new Decision(command.toBuilder().setTransaction(REJECTION).build(), 0, full);
			}
			this.inFlight.addAndGet(growth);
			return new Decision(command, growth, full);
		}
	}

	/** Must be called once for each decision, whatever the outcome of its command. */
	void release(Decision decision) {
		this.inFlight.addAndGet(-decision.growth());
	}

	/**
	 * The decision about one command.
	 *
	 * @param command the command to propose
	 * @param growth the bytes that are reserved for the command
	 * @param failure the failure to report for a rejection, or {@code null} if the
	 * command saves no session
	 */
	record Decision(Command command, long growth, @Nullable Failure failure) {

		/** An admitted retry can receive the cached reply of a rejected attempt. */
		Reply translate(Reply reply) {
			boolean rejected = !reply.getTransaction().getSucceeded() && reply.getTransaction().getResultsCount() > 0;
			return (this.failure != null && rejected)
					? reply.toBuilder().clearTransaction().setFailure(this.failure).build() : reply;
		}

	}

}
