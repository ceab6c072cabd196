package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.jspecify.annotations.Nullable;

/** The output of a {@link VoterStep}. Most are a method of {@link VoterHost}. */
sealed interface Action {

	/** The actions without arguments. */
	enum Plain implements Action {

		/** Asks the other servers for their reports, and so tells them of a change. */
		ASK_OTHERS,

		DECIDE_AGAIN, CHECK_BACKUP, REFUSE_EMPTY_START, RESTART_AS_NEW, ELECT_NOW, RETIRE,

		/** As {@link VoteWith}, with the logged voters of the newest state. */
		VOTE_WITH_LOGGED,

		/** Stores the identity of the newest state. */
		STORE_IDENTITY

	}

	/** Stores a new data set. Followed by {@link Observation.Bootstrapped}. */
	record Bootstrap(IdentityFile identity) implements Action {
	}

	/** Stores an identity and starts the node. Followed by {@link Observation.Joined}. */
	record Join(IdentityFile identity) implements Action {
	}

	/**
	 * Followed by {@link Observation.ChangeBegins}, and by
	 * {@link Observation.ChangeEnded} at once or much later.
	 */
	record ChangeVoters(List<PeerId> before, List<PeerId> after, Instant since) implements Action {
	}

	/** Logs a completed change, and tells the other servers. */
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

	record BecomeClient(String reason, @Nullable ServerAddress leader, long term,
			List<ServerAddress> voters) implements Action {
	}

	/** Updates what operators see. */
	record Show(Overview overview) implements Action {
	}

	record TransferLeadership(@Nullable ServerAddress successor) implements Action {
	}

	record Locate(Map<Integer, ServerAddress> addresses) implements Action {
	}

	record CancelCopy(List<PeerId> newcomers) implements Action {
	}

	/** Followed by {@link Observation.RestartBegun}. */
	record Recover(List<Long> replaces) implements Action {
	}

	/** Followed by {@link Observation.RestartBegun}. */
	record TurnTo(long dataSet, List<Long> replaces, @Nullable String reason) implements Action {
	}

}
