package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.StateChecksum;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotWriter;

/**
 * Computes checksums of the state for a comparison with other servers.
 * <p>
 * The servers select the same log indexes without coordination. Each server selects the
 * first log entry in each period of log time, and the last log entry when the cluster is
 * idle. Because states are immutable, the checksum can be computed in the background
 * while writes continue.
 */
public final class StateChecksums {

	public static final long MIN_PERIOD_MILLIS = 8_000;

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

	private final BooleanSupplier wanted;

	private final Executor background;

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

	// The following fields are accessed only by the thread that calls tick().

	private long idleIndex;

	private long idleMillis;

	/**
	 * Creates an instance without checksums.
	 * @param wanted returns whether there is another server to compare with
	 */
	public StateChecksums(BooleanSupplier wanted, Executor background) {
		this.wanted = wanted;
		this.background = background;
	}

	/**
	 * Records the state after a log entry, and selects it for a checksum if it starts a
	 * new period. Called by the state machine after each log entry that contains
	 * commands.
	 */
	public void applied(ClusterState state, long index) {
		StateAt before = this.applied;
		StateAt now = new StateAt(state, index);
		this.applied = now;
		// The shortest period is tested first, because it costs less to determine.
		if (before != null && startsPeriod(before.state, state, MIN_PERIOD_MILLIS)
				&& startsPeriod(before.state, state, periodMillis(state))) {
			choose(now);
		}
	}

	private static boolean startsPeriod(ClusterState before, ClusterState after, long periodMillis) {
		return before.timeMillis() / periodMillis != after.timeMillis() / periodMillis;
	}

	/**
	 * Discards all checksums after the state machine has loaded a snapshot. Checksums of
	 * the earlier state do not show whether the loaded state is correct.
	 */
	public void loaded(ClusterState state, long index) {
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
	public void tick(long lastApplied, long millis) {
		StateAt last = this.applied;
		this.idleMillis = (lastApplied == this.idleIndex) ? this.idleMillis + millis : 0;
		this.idleIndex = lastApplied;
		if (last != null && last.index <= lastApplied && this.chosenIndex < lastApplied
				&& this.idleMillis > ((this.chosenIndex == 0) ? 0 : periodMillis(last.state))) {
			choose(new StateAt(last.state, lastApplied));
		}
	}

	private void choose(StateAt state) {
		if (this.wanted.getAsBoolean()) {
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
			kept.add(StateChecksum.newBuilder().setIndex(next.index).setChecksum(checksum(next.state)).build());
			this.checksums = List.copyOf(kept);
		}
	}

	/**
	 * Equal states produce identical snapshots. The blocks of a snapshot embed CRC32C
	 * checksums, which an outer checksum of the same type could cancel out.
	 */
	private static int checksum(ClusterState state) {
		Checksum checksum = new CRC32();
		try {
			SnapshotWriter.write(state, new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
			return (int) checksum.getValue();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Returns the most recent checksums, oldest first. */
	public List<StateChecksum> recent() {
		return this.checksums;
	}

	private record StateAt(ClusterState state, long index) {
	}

}
