package io.submarine.cluster.internal.server;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.StateChecksum;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects state corruption by comparing a checksum of this server's state with the
 * checksums of the other voters at the same log index. Each server decides only whether
 * its own state is corrupt.
 * <p>
 * The servers select the same log indexes without coordination. Each server selects the
 * first log entry in each period of log time, and the last log entry when the cluster is
 * idle. Because states are immutable, the checksum can be computed in the background
 * while writes continue.
 */
final class CorruptionCheck {

	private static final Logger logger = Loggers.get(CorruptionCheck.class);

	static final long MIN_PERIOD_MILLIS = 8_000;

	/**
	 * The state size that scales the check period. The period doubles as the state size
	 * doubles, which keeps the checksum work per second roughly constant.
	 */
	private static final long BYTES_PER_MIN_PERIOD = 8L << 20;

	/**
	 * The number of checksums to retain. A server that lags by up to this many periods
	 * can still find a matching log index on the other servers.
	 */
	private static final int HISTORY = 8;

	private final Supplier<List<PeerId>> voters;

	private final Executor background;

	private final Instrumentation instrumentation;

	/**
	 * The next state whose checksum will be computed. If a newer state is selected before
	 * the computation starts, the newer state replaces it.
	 */
	private final AtomicReference<@Nullable StateAt> waiting = new AtomicReference<>();

	private volatile @Nullable StateAt applied;

	/**
	 * The log index of the last state selected for a checksum, or 0 if none has been
	 * selected.
	 */
	private volatile long chosenIndex;

	/**
	 * The most recent checksums, oldest first.
	 */
	private volatile List<StateChecksum> checksums = List.of();

	// The following fields are accessed only by the thread that calls tick() and
	// compare().

	private long idleIndex;

	private long idleMillis;

	/**
	 * The log index up to which all comparisons have been decided.
	 */
	private long decidedIndex;

	private long mismatchIndex;

	private final LogLimiter mismatchMessage = new LogLimiter();

	CorruptionCheck(Supplier<List<PeerId>> voters, Executor background, Instrumentation instrumentation) {
		this.voters = voters;
		this.background = background;
		this.instrumentation = instrumentation;
	}

	/**
	 * Records the state after a log entry, and selects it for a checksum if it starts a
	 * new period. Called by the state machine after each log entry that contains
	 * commands.
	 */
	void applied(ClusterState state, long index) {
		StateAt before = this.applied;
		StateAt now = new StateAt(state, index);
		this.applied = now;
		long period = periodMillis(state);
		if (before != null && before.state.timeMillis() / period != state.timeMillis() / period) {
			choose(now);
		}
	}

	/**
	 * Discards all checksums after the state machine has loaded a snapshot. Checksums of
	 * the earlier state do not show whether the loaded state is correct.
	 */
	void loaded(ClusterState state, long index) {
		this.applied = new StateAt(state, index);
		this.waiting.set(null);
		this.chosenIndex = 0;
		this.background.execute(() -> this.checksums = List.of());
	}

	/**
	 * Returns the check period for the given state. Each possible period is a multiple of
	 * all shorter ones, so servers whose states differ in size still select some of the
	 * same log indexes.
	 */
	private static long periodMillis(ClusterState state) {
		return MIN_PERIOD_MILLIS * Long.highestOneBit(1 + 2 * (state.snapshotBytes() / BYTES_PER_MIN_PERIOD));
	}

	/**
	 * Selects the current state for a checksum if the server is idle. The first state
	 * after startup is selected without delay, and later states after the server has been
	 * idle for one period.
	 * @param lastApplied JRaft's last applied index, read before this call. Like the
	 * index of a snapshot, it also counts log entries that contain no commands
	 * @param millis the time since the previous call
	 */
	void tick(long lastApplied, long millis) {
		StateAt last = this.applied;
		this.idleMillis = (lastApplied == this.idleIndex) ? this.idleMillis + millis : 0;
		this.idleIndex = lastApplied;
		if (last != null && last.index <= lastApplied && this.chosenIndex < lastApplied
				&& this.idleMillis > ((this.chosenIndex == 0) ? 0 : periodMillis(last.state))) {
			choose(new StateAt(last.state, lastApplied));
		}
	}

	private void choose(StateAt state) {
		if (this.voters.get().size() > 1) {
			this.chosenIndex = state.index;
			if (this.waiting.getAndSet(state) == null) {
				this.background.execute(this::compute);
			}
		}
	}

	private void compute() {
		StateAt next = this.waiting.getAndSet(null);
		if (next != null) {
			List<StateChecksum> known = this.checksums;
			List<StateChecksum> kept = new ArrayList<>(
					known.subList(Math.max(0, known.size() + 1 - HISTORY), known.size()));
			kept.add(StateChecksum.newBuilder()
				.setIndex(next.index)
				.setChecksum(SnapshotFiles.checksum(next.state))
				.build());
			this.checksums = List.copyOf(kept);
		}
	}

	/**
	 * Returns the recent checksums, which this server includes in its report to the other
	 * servers.
	 */
	List<StateChecksum> checksums() {
		return this.checksums;
	}

	/**
	 * Returns whether any checksum still has to be compared, which requires reports from
	 * the other voters.
	 */
	boolean isPending() {
		return this.checksums.stream().anyMatch((own) -> own.getIndex() > this.decidedIndex);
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
						+ "state differs from a majority of the voters stops automatically. If no server stops, "
						+ "start any voters that are down so that a majority can form, or take a backup on each "
						+ "server and restore the correct one.", own.getAddress(), others, index);
			}
		}
	}

	private record StateAt(ClusterState state, long index) {
	}

}
