package io.submarine.cluster.internal.server.voters;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.jspecify.annotations.Nullable;

/** The input of a {@link VoterStep}. */
sealed interface Observation {

	/** The server starts. */
	record Started(VoterHost.Data data) implements Observation {
	}

	/** Whether the Raft node leads. */
	record Leadership(boolean leading) implements Observation {
	}

	/** The newest voters in the log. */
	record Logged(Voters voters) implements Observation {
	}

	/** Another server asks for this server's report. */
	record Asked(ServerReport caller) implements Observation {
	}

	/** The addresses under the DNS name, as asked for at some moment. */
	record LookedUp(List<ServerAddress> addresses, long begunNanos) implements Observation {
	}

	/** The application has finished starting, or has begun to stop. */
	record Progressed(InstanceState.Application application, long sinceNanos) implements Observation {
	}

	/**
	 * The server is about to start again with other files. Not part of the decision,
	 * because an action before it may fail, and then the restart would never come.
	 */
	record RestartBegun() implements Observation {
	}

	/** An {@link Action.Bootstrap} is on disk. */
	record Bootstrapped(IdentityFile identity) implements Observation {
	}

	/** An {@link Action.Join} is on disk, and the node runs. */
	record Joined(IdentityFile identity) implements Observation {
	}

	/** An {@link Action.RememberData} is on disk. */
	record DataRemembered(boolean known) implements Observation {
	}

	/**
	 * The Raft node is about to be asked for a change. Not part of the decision, because
	 * an action before it may fail, and then the change would never end.
	 */
	record ChangeBegins(Action.ChangeVoters change) implements Observation {
	}

	/** A change of the voters is complete, or has failed. */
	record ChangeEnded(Action.ChangeVoters change, @Nullable String failure) implements Observation {
	}

	/**
	 * All that a decision depends on.
	 *
	 * @param down the servers that are known to be down or out of reach
	 * @param absent those of them that are not just slow to connect
	 * @param connected how many other servers are connected
	 * @param unlistedCaller a voter that has asked lately, although it is not listed
	 * @param waitingFor what the server has waited for so far
	 * @param random chooses among equal changes
	 */
	record Survey(List<ServerAddress> down, List<ServerAddress> absent, ServerReports.Answers answers,
			VoterHost.Data data, VoterHost.Store store, VoterHost.Status status, int connected,
			@Nullable String unlistedCaller, @Nullable String waitingFor, int random) implements Observation {
	}

}
