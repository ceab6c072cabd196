package io.submarine.cluster.internal.server;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.ServerSummary;
import io.submarine.cluster.internal.stats.MembershipView;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Makes the table of servers that operators see. The leader sends it to its followers.
 */
final class Overviews {

	private Overviews() {
	}

	static Overview of(List<PeerId> voters, List<ServerAddress> listed, Map<ServerAddress, ServerReport> reports,
			Map<ServerAddress, Long> lag, @Nullable String waitingFor) {
		Map<ServerAddress, ServerSummary.Builder> servers = new TreeMap<>();
		listed.forEach((address) -> servers.put(address, ServerSummary.newBuilder()));
		voters
			.forEach((voter) -> servers.put(PeerIds.address(voter), ServerSummary.newBuilder().setId(voter.getIdx())));
		Overview.Builder overview = Overview.newBuilder().setWaitingFor((waitingFor != null) ? waitingFor : "");
		servers.forEach((address, server) -> {
			ServerReport report = reports.get(address);
			if (report != null) {
				server.setId(report.getId()).setReachable(true);
			}
			if (lag.containsKey(address) || (report != null && report.hasOverview())) {
				server.setLag(lag.getOrDefault(address, 0L));
			}
			overview.addServers(server.setAddress(address.toString())
				.setVoter(voters.contains(PeerIds.of(address, server.getId()))));
		});
		return overview.build();
	}

	static MembershipView toView(Overview overview) {
		return new MembershipView(overview.getServersList().stream().map(Overviews::toView).toList(),
				overview.getWaitingFor().isEmpty() ? null : overview.getWaitingFor());
	}

	private static MembershipView.Server toView(ServerSummary server) {
		return new MembershipView.Server(ServerAddress.parse(server.getAddress()),
				(server.getId() != 0) ? server.getId() : null, server.getVoter(), server.getReachable(),
				server.hasLag() ? server.getLag() : null);
	}

}
