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
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the state of this server with that of the other voters, by checksums at the
 * same log index. Each server decides only about itself.
 * <p>
 * Servers choose the same indexes without a message: the first entry in each period of
 * the log's time, and the last entry when no other follows. States are immutable, so the
 * checksum is computed in the background while changes go on.
 */
final class CorruptionCheck {

	private static final Logger logger = LoggerFactory.getLogger(CorruptionCheck.class);

	static final long MIN_PERIOD_MILLIS = 8_000;

	/**
	 * The period doubles with the state, so that the work for each second does not grow.
	 */
	private static final long BYTES_PER_MIN_PERIOD = 8L << 20;

	/** A server that lags by so many periods still finds its index at the others. */
	private static final int HISTORY = 8;

	private final Supplier<List<PeerId>> voters;

	private final Executor background;

	private final Instrumentation instrumentation;

	/** The state whose checksum comes next. A newer one replaces it. */
	private final AtomicReference<@Nullable StateAt> waiting = new AtomicReference<>();

	private volatile @Nullable StateAt applied;

	/** The index of the last state that was chosen; 0 if none was. */
	private volatile long chosenIndex;

	/** Oldest first. */
	private volatile List<StateChecksum> checksums = List.of();

	// These belong to the thread that calls tick and compare.

	private long idleIndex;

	private long idleMillis;

	/** Up to this index, no comparison is pending. */
	private long decidedIndex;

	private long mismatchIndex;

	private boolean mismatchLogged;

	CorruptionCheck(Supplier<List<PeerId>> voters, Executor background, Instrumentation instrumentation) {
		this.voters = voters;
		this.background = background;
		this.instrumentation = instrumentation;
	}

	/** Called by the state machine after each entry with commands. */
	void applied(ClusterState state, long index) {
		StateAt before = this.applied;
		StateAt now = new StateAt(state, index);
		this.applied = now;
		long period = periodMillis(state);
		if (before != null && before.state.timeMillis() / period != state.timeMillis() / period) {
			choose(now);
		}
	}

	/** Called by the state machine. Earlier checksums say nothing about a snapshot. */
	void loaded(ClusterState state, long index) {
		this.applied = new StateAt(state, index);
		this.waiting.set(null);
		this.chosenIndex = 0;
		this.background.execute(() -> this.checksums = List.of());
	}

	/**
	 * Each period is a multiple of the shorter ones. So servers whose states differ in
	 * size still have indexes in common.
	 */
	private static long periodMillis(ClusterState state) {
		return MIN_PERIOD_MILLIS * Long.highestOneBit(1 + 2 * (state.snapshotBytes() / BYTES_PER_MIN_PERIOD));
	}

	/**
	 * Chooses the state of an idle server: at once after a start, otherwise after a
	 * period.
	 * @param lastApplied JRaft's index, read before this call. It counts entries without
	 * commands too, as the index of a snapshot does
	 * @param millis the time since the last call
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

	/** For this server's report. */
	List<StateChecksum> checksums() {
		return this.checksums;
	}

	/** Whether reports of the other voters are needed. */
	boolean isPending() {
		return this.checksums.stream().anyMatch((own) -> own.getIndex() > this.decidedIndex);
	}

	/**
	 * Compares the checksums that are pending, newest first.
	 * @param own the report of this server
	 * @param reports recent reports, which may include that one
	 * @return why this server has to stop; {@code null} unless a majority agrees on
	 * another state
	 */
	@Nullable String compare(ServerReport own, Collection<ServerReport> reports) {
		List<PeerId> present = this.voters.get();
		// Releases with different formats need not write the same bytes.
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
					return "its state differs from that of the majority %s at log index %s".formatted(servers, index);
				}
			}
			if (!others.isEmpty()) {
				mismatch(own, others.values().stream().flatMap(List::stream).sorted().toList(), index);
			}
			if (equal != null && equal.size() >= majority) {
				this.decidedIndex = index;
				if (others.isEmpty()) {
					this.mismatchLogged = false;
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
			if (!this.mismatchLogged) {
				this.mismatchLogged = true;
				logger
					.error("The state of {} differs from that of {} at log index {}. A server that differs from a majority"
							+ " of the voters stops by itself. If none does, start the voters that are down, or take a backup at each"
							+ " server and restore the right one", own.getAddress(), others, index);
			}
		}
	}

	private record StateAt(ClusterState state, long index) {
	}

}
