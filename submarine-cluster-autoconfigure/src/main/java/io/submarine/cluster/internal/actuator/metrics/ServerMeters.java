package io.submarine.cluster.internal.actuator.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The meters of a server. The server updates the counters and timers through the
 * {@link ServerObserver} callbacks. The gauges read their values from the server's
 * statistics. In database mode, clients have these meters too, because every instance
 * applies the log.
 */
final class ServerMeters implements ServerObserver {

	private final MonitoredServer server;

	private final Recent<ServerStats> stats;

	private final Function<ChangeOutcome, Timer> changes;

	private final Function<Consistency, Timer> servedReads;

	private final Function<Consistency, Timer> rejectedReads;

	private final DistributionSummary batches;

	private final @Nullable Timer logWrites;

	private final Timer snapshots;

	private final Counter expiredLeases;

	private final Counter events;

	private final Counter equalStates;

	private final Counter differentStates;

	private final ReplicaMeters replica;

	/** After construction, only {@link MeterUpdates} accesses this field, in order. */
	private final Set<ServerAddress> peers = new HashSet<>();

	ServerMeters(MonitoredServer server, boolean raft, Meters meters, MeterUpdates updates, LongSupplier clock) {
		this.server = server;
		this.stats = new Recent<>(server::stats, Duration.ofMillis(500), clock);
		// A histogram has dozens of time series, so outcomes get theirs when they occur.
		this.changes = meters.each("outcome", List.of(ChangeOutcome.APPLIED), (tagged) -> tagged.histogram("proposals",
				"Time that this server took to respond to a write, by outcome"));
		Function<Meters, Timer> reads = (tagged) -> tagged.histogram("reads",
				"Time that this server took to respond to a read, by consistency and outcome");
		this.servedReads = meters.with("outcome", "ANSWERED")
			.each("consistency", List.of(Consistency.LINEARIZABLE), reads);
		this.rejectedReads = meters.with("outcome", "REFUSED").each("consistency", List.<Consistency>of(), reads);
		this.batches = meters.summary("batch", "Number of writes batched into each log entry that this instance wrote");
		this.logWrites = raft ? meters.histogram("log.fsync", "Time taken to write and fsync Raft log entries") : null;
		this.snapshots = meters.timer("snapshot", "Time taken to write a snapshot");
		meters.count("heartbeats", "Number of heartbeats that this server accepted", server::heartbeats);
		this.expiredLeases = meters.counter("leases.expired", "Number of leases that this server has expired");
		this.events = meters.counter("events.published",
				"Number of published events that this server has written to the log");
		meters.gauge("server.failed",
				"Whether this server has failed and has not yet restarted and caught up (1) or not (0)",
				() -> (server.failure() != null) ? 1 : 0);
		meters.count("server.restarts",
				"Number of times that this server restarted within the running application after a failure",
				server::restarts);
		meters.count("server.data.losses",
				"Number of times that this instance reported that data was lost or is about to be lost",
				server::dataLossReports);
		String compared = "Number of consistency checks that compared the state of this server with the other "
				+ "servers, by outcome";
		this.equalStates = meters.with("outcome", "EQUAL").counter("state.comparisons", compared);
		this.differentStates = meters.with("outcome", "DIFFERENT").counter("state.comparisons", compared);
		bindLog(meters);
		bindWork(meters);
		bindStore(meters);
		this.replica = new ReplicaMeters(server, meters, clock);
		this.replica.update();
		bindCompaction(meters);
		if (raft) {
			Runnable rebind = updates.defer(Runnable.class, () -> bindPeers(meters), "run");
			server.addListener((before, now) -> rebind.run());
			bindPeers(meters);
			bindDisk(meters);
			bindPort(meters);
		}
	}

	private void bindLog(Meters meters) {
		meters.gauge("index.last", "Index of the last log entry that this server has stored or read",
				() -> stats().lastIndex());
		meters.gauge("index.committed", "Index of the last log entry that this server knows to be committed",
				() -> stats().committedIndex());
		meters.gauge("index.applied", "Index of the last log entry that this server has applied",
				() -> stats().appliedIndex());
		meters.gauge("index.lag", "Number of committed log entries that this server has not applied yet", () -> {
			ServerStats stats = stats();
			return Math.max(0, stats.committedIndex() - stats.appliedIndex());
		});
		meters.gauge("servers.reachable",
				"Number of servers that the leader sees running, including itself (0 on other servers)",
				() -> stats().reachableServers());
	}

	/** Keeps one gauge for each other voter. */
	private void bindPeers(Meters meters) {
		// A voter whose address is not known yet has a placeholder without a port.
		List<ServerAddress> current = this.server.view()
			.servers()
			.stream()
			.filter((peer) -> peer.port() != 0 && !peer.equals(this.server.address()))
			.toList();
		meters.follow("replication.lag", "peer", this.peers, current, this::bindPeer);
	}

	private void bindPeer(Meters meters, ServerAddress peer) {
		meters.gauge("replication.lag",
				"Number of Raft log entries that the tagged peer has not acknowledged to the leader (NaN "
						+ "on servers other than the leader)",
				() -> {
					Long lag = stats().replicationLag().get(peer);
					return (lag != null) ? lag : Double.NaN;
				});
	}

	private void bindWork(Meters meters) {
		meters.gauge("queue.depth", "Number of pending writes on this server", () -> stats().writes().waiting());
		meters.bytes()
			.gauge("queue.size", "Total size of the pending writes on this server", () -> stats().writes().bytes());
		meters.gauge("feed.readers", "Number of readers that consume the change feed from this server",
				() -> stats().feed().readers());
		meters.gauge("feed.lag",
				"Number of changes by which the slowest reader of the change feed lags behind this server",
				() -> stats().feed().lag());
	}

	private void bindStore(Meters meters) {
		meters.with("state", "up")
			.gauge("members", "Number of registered members, by state", () -> stats().members().up());
		meters.with("state", "suspect")
			.gauge("members", "Number of registered members, by state", () -> stats().members().suspect());
		meters.gauge("store.entries", "Number of entries in the key-value store", () -> stats().store().entries());
		meters.bytes()
			.gauge("store.size", "Memory used by the data in the key-value store", () -> stats().store().bytes());
		meters.bytes()
			.gauge("store.limit", "Maximum memory that the key-value store is allowed to use",
					() -> stats().store().maxBytes());
		meters.gauge("leases", "Number of active leases, including client sessions", () -> stats().store().leases());
		meters.gauge("leases.limit", "Maximum number of leases that the cluster allows",
				() -> stats().store().maxLeases());
		meters.gauge("client.sessions", "Number of open client sessions", () -> stats().store().sessions());
	}

	private void bindDisk(Meters meters) {
		meters.bytes()
			.gauge("disk.free", "Free space on the disk that holds the data directory",
					() -> stats().disk().freeBytes());
		meters.bytes().gauge("snapshot.size", "Size of the latest snapshot", () -> stats().disk().snapshotBytes());
	}

	private void bindCompaction(Meters meters) {
		meters.bytes().gauge("log.size", "Size of the log on disk or in the database", () -> stats().disk().logBytes());
		meters.time("snapshot.age", "Age of the latest snapshot (NaN if there is no snapshot)", () -> {
			Instant written = stats().disk().snapshotAt();
			Duration age = (written != null) ? Duration.between(written, Clock.SYSTEM.instant()) : null;
			return (age != null && age.isNegative()) ? Duration.ZERO : age;
		});
	}

	private void bindPort(Meters meters) {
		meters.gauge("connections", "Number of open connections to the cluster port",
				() -> stats().port().connections());
		for (ConnectionRefusal refusal : ConnectionRefusal.values()) {
			meters.with("reason", refusal.name().toLowerCase(Locale.ROOT).replace('_', '-'))
				.count("connections.refused",
						"Number of connections to the cluster port that this server rejected or closed, by reason",
						() -> stats().port().refused().getOrDefault(refusal, 0L));
		}
		meters.bytes()
			.count("received", "Bytes received over inbound connections to the cluster port",
					() -> stats().port().receivedBytes());
		meters.bytes()
			.count("sent", "Bytes sent over inbound connections to the cluster port", () -> stats().port().sentBytes());
	}

	private ServerStats stats() {
		return this.stats.get();
	}

	@Override
	public void changed(ChangeOutcome outcome, long nanos) {
		this.changes.apply(outcome).record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void read(Consistency consistency, boolean answered, long nanos) {
		(answered ? this.servedReads : this.rejectedReads).apply(consistency).record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void proposed(int count) {
		this.batches.record(count);
		// Database mode reports no fsyncs.
		this.replica.update();
	}

	@Override
	public void published(int count) {
		this.events.increment(count);
	}

	@Override
	public void logFsynced(long nanos) {
		Objects.requireNonNull(this.logWrites).record(nanos, TimeUnit.NANOSECONDS);
		this.replica.update();
	}

	@Override
	public void snapshotWritten(long nanos) {
		this.snapshots.record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void leasesExpired(int count) {
		this.expiredLeases.increment(count);
	}

	@Override
	public void stateCompared(boolean equal) {
		(equal ? this.equalStates : this.differentStates).increment();
	}

}
