package io.submarine.cluster.internal.stats;

import java.util.Collections;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a cluster and their status, as shown to operators. A follower returns
 * the view that it last received from the Raft leader.
 *
 * @param servers all servers that are voters or are listed in the server list or in the
 * database, sorted by address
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
	 * @param databaseMode whether the database lets one of two voters continue alone
	 */
	public int failuresTolerated(boolean databaseMode) {
		List<Server> voters = voters();
		int needed = (databaseMode && voters.size() == 2) ? 1 : voters.size() / 2 + 1;
		return Math.max(0, (int) voters.stream().filter(Server::reachable).count() - needed);
	}

	/**
	 * Returns the zone that contains a majority of the voters, so that the cluster would
	 * lose its quorum if that zone failed. Returns {@code null} if there is no such zone
	 * or if the cluster has only one voter.
	 */
	public @Nullable String criticalZone() {
		List<Server> voters = voters();
		List<String> zones = voters.stream().map(Server::zone).filter(Objects::nonNull).toList();
		return zones.stream()
			.filter((zone) -> voters.size() > 1 && Collections.frequency(zones, zone) > voters.size() / 2)
			.findFirst()
			.orElse(null);
	}

	private List<Server> voters() {
		return this.servers.stream().filter(Server::voter).toList();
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
	 * @param standby whether the server is a standby, which is an instance of this
	 * cluster that is not a voter (database mode only)
	 * @param zone the machine or availability zone of the server, or {@code null} if it
	 * is unknown
	 */
	public record Server(ServerAddress address, @Nullable Integer id, boolean voter, boolean reachable,
			@Nullable Long lag, boolean standby, @Nullable String zone) {
	}

}
