package io.submarine.cluster.internal.stats;

import java.util.Collections;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a cluster, for operators. A follower shows what its leader has reported.
 *
 * @param servers all servers that vote or are listed, sorted by their addresses
 * @param waitingFor what a change of the servers waits for, and what to do; {@code null}
 * if the listed servers are the voters
 */
public record VotersView(List<Server> servers, @Nullable String waitingFor) {

	/** The view of a server that does not run. */
	public static final VotersView NONE = new VotersView(List.of(), null);

	public VotersView {
		servers = List.copyOf(servers);
	}

	/** How many further voters may fail without the loss of the quorum. */
	public int failuresTolerated() {
		List<Server> voters = voters();
		return Math.max(0, (int) voters.stream().filter(Server::reachable).count() - (voters.size() / 2 + 1));
	}

	/**
	 * The zone whose loss would leave no quorum of several voters; {@code null} if there
	 * is none.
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
	 * One server.
	 *
	 * @param address its address
	 * @param id the id of its data directory; {@code null} if it neither votes nor
	 * answers
	 * @param voter whether it has a vote under this id
	 * @param reachable whether it has answered within the last seconds
	 * @param lag the number of log entries that it lacks; {@code null} if that is not
	 * known
	 * @param standby whether it is an instance of this cluster without a vote
	 * @param zone its machine or zone; {@code null} if that is not known
	 */
	public record Server(ServerAddress address, @Nullable Integer id, boolean voter, boolean reachable,
			@Nullable Long lag, boolean standby, @Nullable String zone) {
	}

}
