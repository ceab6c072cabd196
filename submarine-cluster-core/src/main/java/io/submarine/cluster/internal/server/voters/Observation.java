package io.submarine.cluster.internal.server.voters;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.jspecify.annotations.Nullable;

/**
 * An event that the {@link VoterDriver} passes to a {@link VoterStep} as input.
 */
sealed interface Observation {

	/**
	 * The server is starting with the given data directory.
	 */
	record Started(StorageAccess.Data data) implements Observation {
	}

	/**
	 * Reports whether the local Raft node is currently the leader.
	 */
	record Leadership(boolean leading) implements Observation {
	}

	/**
	 * Reports the voters of the latest configuration in the local Raft log.
	 */
	record Logged(Voters voters) implements Observation {
	}

	/**
	 * Another server has requested this server's report and has sent its own report with
	 * the request.
	 */
	record Asked(ServerReport caller) implements Observation {
	}

	/**
	 * An {@link Action.Bootstrap} has completed, and the new data set is on disk.
	 */
	record Bootstrapped(IdentityFile identity) implements Observation {
	}

	/**
	 * An {@link Action.Join} has completed. The new identity is on disk, and the Raft
	 * node is running.
	 */
	record Joined(IdentityFile identity) implements Observation {
	}

	/**
	 * An {@link Action.RememberData} has completed, and its flag is on disk.
	 */
	record DataRemembered(boolean known) implements Observation {
	}

	/**
	 * The driver is about to submit a membership change to the Raft node.
	 * <p>
	 * This is a separate observation because the decision that requests the change must
	 * not record it as in progress. An earlier action of that decision may fail, and the
	 * leader would then wait forever for a change that was never submitted.
	 */
	record ChangeBegins(Action.ChangeVoters change) implements Observation {
	}

	/**
	 * A membership change has finished. The failure is {@code null} if the change
	 * succeeded.
	 */
	record ChangeEnded(Action.ChangeVoters change, @Nullable String failure) implements Observation {
	}

	/**
	 * A snapshot of all inputs that a decision depends on. This observation triggers the
	 * decision.
	 *
	 * @param down the servers that are known to be down or unreachable
	 * @param absent the subset of {@code down} to which a connection attempt has failed,
	 * as opposed to servers that are only slow to connect
	 * @param connected the number of other servers that this server is connected to
	 * @param unlistedCaller the address of a voter that recently requested this server's
	 * report but is not on this server's list, if any
	 * @param random a random number for choosing among equally suitable membership
	 * changes
	 */
	record Survey(List<ServerAddress> down, List<ServerAddress> absent, ServerReports.Answers answers,
			StorageAccess.Data data, StorageAccess.Store store, ServerAccess.Status status, int connected,
			@Nullable String unlistedCaller, int random) implements Observation {
	}

}
