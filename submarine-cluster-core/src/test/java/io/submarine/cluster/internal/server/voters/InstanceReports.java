package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/** What some instances answer. Each is a letter, which is its host and gives its id. */
final class InstanceReports {

	static final long DATA_SET = 7;

	private final Map<ServerAddress, ServerReport.Builder> reports = new TreeMap<>();

	static PeerId peer(char name) {
		return PeerIds.ofInstance(name);
	}

	static List<PeerId> peers(String names) {
		return names.chars().mapToObj(PeerIds::ofInstance).toList();
	}

	/**
	 * Returns the message for a decision, or {@code null} if the decision is to proceed.
	 */
	static @Nullable String message(Decision decision) {
		return decision.proceeds() ? null : Messages.of(decision);
	}

	/** Lets instances answer that are ready, and have equal logs. */
	void answer(String names) {
		names.chars().forEach((name) -> of((char) name));
	}

	/** The report of an instance, which answers from now on. */
	ServerReport.Builder of(char name) {
		return this.reports.computeIfAbsent(ServerListCluster.address(name),
				(address) -> ServerReport.newBuilder()
					.setAddress(address.toString())
					.setUsesDatabase(true)
					.setId(name)
					.setDataSet(DATA_SET)
					.setHasData(true)
					.setLastLogIndex(10)
					.setNodeRunning(true)
					.setReady(true)
					.setFormatLevel(1));
	}

	Map<ServerAddress, ServerReport> build() {
		Map<ServerAddress, ServerReport> built = new TreeMap<>();
		this.reports.forEach((address, report) -> built.put(address, report.build()));
		return built;
	}

}
