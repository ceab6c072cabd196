package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.transport.raft.PeerConnections;
import org.jspecify.annotations.Nullable;

/**
 * A side effect that a {@link VoterStep} requests and that the {@link VoterDriver} then
 * executes. Most actions correspond to a method of {@link NodeAccess},
 * {@link PeerConnections}, {@link StorageAccess} or {@link ServerAccess}. That method
 * documents the effect.
 */
sealed interface Action {

	/**
	 * The actions that take no arguments.
	 */
	enum Plain implements Action {

		/**
		 * Requests the reports of the other servers. The request carries this server's
		 * own report, so it also notifies the other servers of a local change.
		 */
		ASK_OTHERS,

		DECIDE_AGAIN, CHECK_BACKUP, REFUSE_EMPTY_START, RESTART_AS_NEW, ELECT_NOW, RETIRE, TRANSFER_LEADERSHIP,

		/**
		 * Has the same effect as {@link VoteWith}, but uses the voters that the most
		 * recent state holds when the action is executed.
		 */
		VOTE_WITH_LOGGED,

		/**
		 * Writes the identity to disk. The identity is taken from the most recent state
		 * when the action is executed.
		 */
		STORE_IDENTITY

	}

	/**
	 * Writes a new data set to disk. The driver reports completion with
	 * {@code VoterStep.bootstrapped}.
	 */
	record Bootstrap(IdentityFile identity) implements Action {
	}

	/**
	 * Joins an existing cluster by writing the given identity to disk and starting the
	 * Raft node. The driver reports completion with {@code VoterStep.joined}.
	 */
	record Join(IdentityFile identity) implements Action {
	}

	/**
	 * Starts a membership change. The driver first reports
	 * {@code VoterStep.changeBegins}. It reports {@code VoterStep.changeEnded} when the
	 * change finishes, which can be immediately or much later.
	 */
	record ChangeVoters(List<PeerId> before, List<PeerId> after, Instant since) implements Action {
	}

	/**
	 * Logs a completed membership change and notifies the other servers of it.
	 */
	record Announce(List<PeerId> voters) implements Action {
	}

	record StartNode(@Nullable PeerId firstVoter) implements Action {
	}

	record SetVoters(List<PeerId> voters) implements Action {
	}

	record HoldElections(boolean hold) implements Action {
	}

	record Connect(List<ServerAddress> others) implements Action {
	}

	record RememberData(boolean known) implements Action {
	}

	record IgnoreBackup(String reason) implements Action {
	}

	record VoteWith(List<ServerAddress> voters) implements Action {
	}

	record BecomeClient(Decision reason, @Nullable ServerAddress leader, long term,
			List<ServerAddress> voters) implements Action {
	}

	/**
	 * Publishes the overview of the servers that operators see in the health details and
	 * the cluster endpoint.
	 */
	record Show(Overview overview, Decision waitingFor) implements Action {
	}

	/**
	 * Logs an error about data that was lost.
	 */
	record ReportDataLoss(Decision loss) implements Action {
	}

}
