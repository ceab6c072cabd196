package io.submarine.cluster.internal.server.voters;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.ServerSummary;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * Builds and holds the overview that operators see: a table of the servers, and a message
 * that explains what this server is waiting for. The Raft leader sends its overview to
 * the other servers. In database mode, instances also read the addresses of the voters
 * from that overview.
 * <p>
 * Only the decision thread updates the overview, but any thread may read it.
 */
final class Overviews {

	private final ReasonLog log;

	private final TransportAccess transport;

	private final StatusAccess server;

	private volatile Overview current = Overview.getDefaultInstance();

	Overviews(String name, TransportAccess transport, StatusAccess server) {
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
	void show(Overview next, Decision waitingFor, VoterStep<?> rules, String hints) {
		VoterState<?> state = rules.before;
		long now = rules.now.nanos();
		String reason = waitingFor.proceeds() ? "" : Messages.of(waitingFor) + hints;
		List<String> refusals = this.transport.rejectedConnections();
		// A voter that follows a leader shows the leader's reason for waiting, so it
		// does not add its own rejected connections.
		if (!refusals.isEmpty()
				&& (state.leadership().leading() || !state.hasVote() || this.server.status().leader() == null)) {
			reason += ("%sConnections between this server and other servers are rejected (%s). Check that "
					+ "submarine.server.addr, submarine.cluster.security.* and submarine.cluster.environment "
					+ "match on all servers")
				.formatted(reason.isEmpty() ? "" : ". ", String.join("; ", refusals));
		}
		if (!reason.equals(this.current.getWaitingFor())) {
			this.server.waitFor(reason.isEmpty() ? null : reason);
		}
		this.log.waiting(reason, waitingFor.isRoutine() && hints.isEmpty() && refusals.isEmpty(), now,
				rules.quietNanos());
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
	 * Builds the overview for database mode. Voters are matched by server ID instead of
	 * by address, because the address of a lost voter may have been reassigned to another
	 * instance. In that case the address appears twice.
	 */
	static Overview ofInstances(List<PeerId> voters, KnownInstances known, List<ServerAddress> silent,
			Map<ServerAddress, ServerReport> reports, long dataSet) {
		List<ServerSummary.Builder> servers = new ArrayList<>();
		Set<ServerAddress> shown = new TreeSet<>();
		for (PeerId voter : voters) {
			ServerAddress address = known.address(voter);
			ServerReport report = reports.get(address);
			boolean answers = report != null && report.getId() == voter.getIdx();
			servers.add(((report != null && answers) ? summary(report)
					: ServerSummary.newBuilder().setAddress(address.toString()).setId(voter.getIdx()))
				.setVoter(true));
			if (answers || report == null) {
				shown.add(address);
			}
		}
		reports.forEach((address, report) -> {
			if (!shown.contains(address)) {
				servers.add(summary(report).setStandby(report.getNodeRunning() && report.getDataSet() == dataSet));
			}
		});
		silent.stream()
			.filter((address) -> !shown.contains(address))
			.forEach((address) -> servers.add(ServerSummary.newBuilder().setAddress(address.toString())));
		Overview.Builder overview = Overview.newBuilder();
		servers.stream().sorted(Comparator.comparing(ServerSummary.Builder::getAddress)).forEach(overview::addServers);
		return overview.build();
	}

	private static ServerSummary.Builder summary(ServerReport report) {
		ServerSummary.Builder server = ServerSummary.newBuilder()
			.setAddress(report.getAddress())
			.setId(report.getId())
			.setReachable(true)
			.setZone(report.getZone());
		return report.hasOverview() ? server.setLag(0) : server;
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
