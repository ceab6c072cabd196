package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.ServerSummary;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.transport.raft.PeerConnections;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * Builds and holds the overview that operators see: a table of the servers, and a message
 * that explains what this server is waiting for. The Raft leader sends its overview to
 * the other servers.
 * <p>
 * Only the decision thread updates the overview, but any thread may read it.
 */
final class Overviews {

	/**
	 * How long a server may wait for the same reason before it logs that reason. A normal
	 * startup or membership change completes within this time.
	 */
	private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final ReasonLog log;

	private final PeerConnections transport;

	private final ServerAccess server;

	private volatile Overview current = Overview.getDefaultInstance();

	Overviews(String name, PeerConnections transport, ServerAccess server) {
		this.log = new ReasonLog(name);
		this.transport = transport;
		this.server = server;
	}

	Overview current() {
		return this.current;
	}

	/**
	 * Publishes a new overview and the reason why this server is waiting.
	 */
	void show(Overview next, Decision waitingFor, VoterState state, String hints, long now) {
		String reason = waitingFor.proceeds() ? "" : waitingFor.message() + hints;
		List<String> refusals = this.transport.refusals();
		// A voter that follows a leader shows the leader's reason for waiting, so it
		// does not add its own rejected connections.
		if (!refusals.isEmpty() && (state.leading() || !state.hasVote() || this.server.status().leader() == null)) {
			reason += ("%sConnections between this server and other servers are rejected (%s). Check that "
					+ "submarine.server.addr, submarine.cluster.security.* and submarine.cluster.environment "
					+ "match on all servers")
				.formatted(reason.isEmpty() ? "" : ". ", String.join("; ", refusals));
		}
		if (!reason.equals(this.current.getWaitingFor())) {
			this.server.waitFor(reason.isEmpty() ? null : reason);
		}
		this.log.waiting(reason, waitingFor.isRoutine() && hints.isEmpty() && refusals.isEmpty(), now, QUIET_NANOS);
		this.current = next.toBuilder().setWaitingFor(reason).build();
	}

	static Overview of(List<PeerId> voters, List<ServerAddress> listed, Map<ServerAddress, ServerReport> reports) {
		Map<ServerAddress, ServerSummary.Builder> servers = new TreeMap<>();
		listed.forEach((address) -> servers.put(address, ServerSummary.newBuilder()));
		voters
			.forEach((voter) -> servers.put(PeerIds.address(voter), ServerSummary.newBuilder().setId(voter.getIdx())));
		Overview.Builder overview = Overview.newBuilder();
		servers.forEach((address, server) -> {
			ServerReport report = reports.get(address);
			if (report != null) {
				server.setId(report.getId()).setReachable(true);
			}
			if (report != null && report.hasOverview()) {
				server.setLag(0);
			}
			overview.addServers(server.setAddress(address.toString())
				.setVoter(voters.contains(PeerIds.of(address, server.getId()))));
		});
		return overview.build();
	}

	/**
	 * Returns a copy of the overview with the replication lag of each server, in log
	 * entries.
	 */
	static Overview withLag(Overview overview, Map<ServerAddress, Long> lag) {
		if (lag.isEmpty()) {
			return overview;
		}
		Overview.Builder changed = overview.toBuilder();
		lag.forEach((address, entries) -> changed.getServersBuilderList()
			.stream()
			.filter((server) -> server.getAddress().equals(address.toString()))
			.forEach((server) -> server.setLag(entries)));
		return changed.build();
	}

	static VotersView toView(Overview overview) {
		return new VotersView(overview.getServersList().stream().map(Overviews::toView).toList(),
				overview.getWaitingFor().isEmpty() ? null : overview.getWaitingFor());
	}

	private static VotersView.Server toView(ServerSummary server) {
		return new VotersView.Server(ServerAddress.parse(server.getAddress()),
				(server.getId() != 0) ? server.getId() : null, server.getVoter(), server.getReachable(),
				server.hasLag() ? server.getLag() : null);
	}

}
