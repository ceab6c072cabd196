package io.submarine.cluster.internal.server.replicated;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.StateChecksum;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * Detects state corruption by comparing a checksum of this server's state with the
 * checksums of the other voters at the same log index. Each server decides only whether
 * its own state is corrupt.
 */
final class CorruptionCheck {

	private static final Logger logger = Loggers.get(CorruptionCheck.class);

	private final Supplier<List<PeerId>> voters;

	private final StateChecksums own;

	private final Instrumentation instrumentation;

	/**
	 * The log index up to which all comparisons have been decided.
	 */
	private long decidedIndex;

	private long mismatchIndex;

	private final LogLimiter mismatchMessage = new LogLimiter();

	CorruptionCheck(Supplier<List<PeerId>> voters, StateChecksums own, Instrumentation instrumentation) {
		this.voters = voters;
		this.own = own;
		this.instrumentation = instrumentation;
	}

	/**
	 * Returns whether any checksum still has to be compared, which requires reports from
	 * the other voters.
	 */
	boolean isPending() {
		return this.own.recent().stream().anyMatch((own) -> own.getIndex() > this.decidedIndex);
	}

	/**
	 * Returns whether another voter has a different state, and no majority has confirmed
	 * this server's state since.
	 */
	boolean isDisputed() {
		return this.mismatchIndex > this.decidedIndex || this.decidedIndex == Long.MAX_VALUE;
	}

	/**
	 * Compares the pending checksums with those of the other voters, newest first.
	 * @param own the report of this server
	 * @param reports the recent reports of the servers, which may include {@code own}
	 * @return the reason why this server must stop if a majority of the voters agree on a
	 * different state, otherwise {@code null}
	 */
	@Nullable String compare(ServerReport own, Collection<ServerReport> reports) {
		List<PeerId> present = this.voters.get();
		// Compare only with the same format level, because releases with different
		// format levels may serialize the same state differently.
		List<ServerReport> ofVoters = reports.stream()
			.filter((report) -> report.getDataSet() == own.getDataSet()
					&& report.getFormatLevel() == own.getFormatLevel() && present.contains(PeerIds.of(report)))
			.toList();
		int majority = Math.max(2, present.size() / 2 + 1);
		for (int i = own.getChecksumsCount() - 1; i >= 0 && own.getChecksums(i).getIndex() > this.decidedIndex; i--) {
			StateChecksum checksum = own.getChecksums(i);
			long index = checksum.getIndex();
			Map<Integer, List<String>> others = serversByChecksum(ofVoters, index);
			List<String> equal = others.remove(checksum.getChecksum());
			for (List<String> servers : others.values()) {
				if (servers.size() >= majority) {
					this.decidedIndex = Long.MAX_VALUE;
					this.instrumentation.stateCompared(false);
					return "the server's state differs from the state of the majority %s at log index %s"
						.formatted(servers, index);
				}
			}
			if (!others.isEmpty()) {
				mismatch(own, others.values().stream().flatMap(List::stream).sorted().toList(), index);
			}
			if (equal != null && equal.size() >= majority) {
				this.decidedIndex = index;
				if (others.isEmpty()) {
					this.mismatchMessage.reset();
					this.instrumentation.stateCompared(true);
				}
			}
		}
		return null;
	}

	private static Map<Integer, List<String>> serversByChecksum(List<ServerReport> reports, long index) {
		Map<Integer, List<String>> servers = new HashMap<>();
		for (ServerReport report : reports) {
			report.getChecksumsList()
				.stream()
				.filter((checksum) -> checksum.getIndex() == index)
				.findFirst()
				.ifPresent((checksum) -> servers.computeIfAbsent(checksum.getChecksum(), (key) -> new ArrayList<>())
					.add(report.getAddress()));
		}
		return servers;
	}

	private void mismatch(ServerReport own, List<String> others, long index) {
		if (index > this.mismatchIndex) {
			this.mismatchIndex = index;
			this.instrumentation.stateCompared(false);
			if (this.mismatchMessage.once()) {
				logger.error("The state of server {} differs from the state of {} at log index {}. A server whose "
						+ "state differs from a majority of the voters stops automatically. Until a majority "
						+ "agrees, this server rejects writes and linearizable reads. If no server stops, "
						+ "start any voters that are down so that a majority can form, or take a backup on each "
						+ "server and restore the correct one.", own.getAddress(), others, index);
			}
		}
	}

}
