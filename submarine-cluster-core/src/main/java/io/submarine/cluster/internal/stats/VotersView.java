package io.submarine.cluster.internal.stats;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a cluster and their status, as shown to operators. A follower returns
 * the view that it last received from the Raft leader.
 *
 * @param servers all servers that are voters or are listed in the server list, sorted by
 * address
 * @param waitingFor a message that explains what a bootstrap or membership change is
 * waiting for and what the operator can do, or {@code null} if nothing is pending
 */
public record VotersView(List<Server> servers, @Nullable String waitingFor) {

	/**
	 * The view that a server returns while it is not running.
	 */
	public static final VotersView NONE = new VotersView(List.of(), null);

	public VotersView {
		servers = List.copyOf(servers);
	}

	/**
	 * Returns how many more of the currently reachable voters can fail before the cluster
	 * stops serving.
	 */
	public int failuresTolerated() {
		List<Server> voters = this.servers.stream().filter(Server::voter).toList();
		int needed = voters.size() / 2 + 1;
		return Math.max(0, (int) voters.stream().filter(Server::reachable).count() - needed);
	}

	/**
	 * The status of one server.
	 *
	 * @param address the address of the server
	 * @param id the server ID, which identifies its data directory, or {@code null} if
	 * the server is neither a voter nor responding
	 * @param voter whether the server is a voter with this server ID
	 * @param reachable whether the server has responded within the last few seconds
	 * @param lag the number of log entries by which the server lags behind, or
	 * {@code null} if that is unknown
	 */
	public record Server(ServerAddress address, @Nullable Integer id, boolean voter, boolean reachable,
			@Nullable Long lag) {
	}

}
