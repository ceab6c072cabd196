package io.submarine.cluster.internal.server.sql;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.InstanceReport;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.sqllog.Seal;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * The running instances, as their rows show them. Ages are measured between the times of
 * rows, so an instance that is behind does not mistake the others for dead. This class is
 * thread-safe.
 */
final class Instances {

	/** Two heartbeats. */
	private static final long LIVE_MILLIS = 3000;

	/** A late heartbeat. */
	private static final long MAX_ROW_GAP_MILLIS = 2000;

	/** How long a silent instance keeps the limits and the format level unchanged. */
	private static final long REMEMBERED_MILLIS = 60_000;

	private static final Comparator<Instance> BY_AGE = Comparator
		.comparingLong((Instance instance) -> instance.report().getJoinedIndex())
		.thenComparingLong(Instance::writer);

	private static final Comparator<Instance> BY_SUITABILITY = Comparator.comparing(Instance::isClient)
		.thenComparing((instance) -> instance.report().getDrained())
		.thenComparing(BY_AGE);

	private final long self;

	@GuardedBy("this")
	private final Map<Long, Instance> known = new HashMap<>();

	/** The time of the last row with commands, for each known instance. */
	@GuardedBy("this")
	private final Map<Long, Long> wroteMillis = new HashMap<>();

	/**
	 * The time that the applied rows cover. It excludes outages and steps of the
	 * database's clock, during which a running instance cannot show itself.
	 */
	@GuardedBy("this")
	private long coveredMillis;

	private final boolean fromFirstRow;

	@GuardedBy("this")
	private long newestMillis;

	Instances(long self, Seal loaded) {
		this.self = self;
		this.fromFirstRow = loaded.row().index() == 1;
		this.newestMillis = loaded.timeMillis();
	}

	synchronized void applied(AppliedRow row) {
		long writer = row.row().writer();
		this.coveredMillis += Math.min(Math.abs(row.row().timeMillis() - this.newestMillis), MAX_ROW_GAP_MILLIS);
		this.newestMillis = row.row().timeMillis();
		if (row.content().getReport().getStopped()) {
			this.known.remove(writer);
		}
		else if (row.content().hasReport()) {
			InstanceReport report = row.content().getReport();
			// Each status check lists all servers, on the thread that also renews leases.
			ServerAddress address = report.getAddress().isEmpty() ? null : ServerAddress.parse(report.getAddress());
			Instance seen = new Instance(writer, report, address, this.newestMillis, this.coveredMillis);
			if (this.known.put(writer, seen) == null) {
				this.known.values().removeIf((instance) -> !isRemembered(instance));
				this.wroteMillis.keySet().retainAll(this.known.keySet());
			}
		}
		if (row.content().getCommandsCount() > 0) {
			this.wroteMillis.put(writer, this.newestMillis);
		}
	}

	/** Returns the time of the database's clock at the newest row. */
	synchronized long newestMillis() {
		return this.newestMillis;
	}

	/** The database's clock can move in both directions. */
	private synchronized boolean isLive(Instance instance) {
		return Math.abs(this.newestMillis - instance.seenMillis()) <= LIVE_MILLIS;
	}

	private synchronized boolean isRemembered(Instance instance) {
		return this.coveredMillis - instance.coveredMillis() <= REMEMBERED_MILLIS;
	}

	private synchronized List<Instance> live() {
		return this.known.values().stream().filter(this::isLive).toList();
	}

	/** Returns whether the applied rows cover enough time to show every live instance. */
	synchronized boolean isComplete() {
		return this.fromFirstRow || this.coveredMillis > LIVE_MILLIS;
	}

	/** Uses no stream, because it is called for each row. */
	synchronized int count() {
		int count = 0;
		for (Instance instance : this.known.values()) {
			count += isLive(instance) ? 1 : 0;
		}
		return count;
	}

	/** Counts the live instances that have appended a command within the given time. */
	synchronized int countWriters(long millis) {
		int count = 0;
		for (Instance instance : this.known.values()) {
			long wrote = this.wroteMillis.getOrDefault(instance.writer(), 0L);
			count += (isLive(instance) && Math.abs(this.newestMillis - wrote) <= millis) ? 1 : 0;
		}
		return count;
	}

	boolean isAlone() {
		return count() <= 1;
	}

	boolean isHousekeeper() {
		return housekeeper().filter((instance) -> instance.writer() == this.self).isPresent();
	}

	/** Returns the housekeeper's ID, or {@code null} if only clients are running. */
	@Nullable ServerAddress leader() {
		return housekeeper().filter((instance) -> !instance.isClient()).map(Instance::address).orElse(null);
	}

	private Optional<Instance> housekeeper() {
		return live().stream().min(BY_SUITABILITY);
	}

	List<ServerAddress> servers() {
		return liveServers().stream().map(Instance::address).distinct().sorted().toList();
	}

	private List<Instance> liveServers() {
		return live().stream().filter((instance) -> !instance.isClient()).toList();
	}

	/** Returns whether the given instance has joined before this one. */
	synchronized boolean isOlder(long writer) {
		Instance other = this.known.get(writer);
		Instance own = this.known.get(this.self);
		return other != null && own != null && BY_AGE.compare(other, own) < 0;
	}

	/** Returns whether an older instance that has not timed out has the given ID. */
	boolean isTaken(ServerAddress address) {
		return liveServers().stream()
			.anyMatch((instance) -> instance.address().equals(address) && isOlder(instance.writer()));
	}

	/**
	 * Returns the limits that each server wants. An unresponsive server still counts, so
	 * that a pause or a restart after a crash does not leave the decision to the others.
	 */
	synchronized List<Limits> wantedLimits() {
		return this.known.values()
			.stream()
			.filter((instance) -> !instance.isClient() && isRemembered(instance))
			.map((instance) -> instance.report().getLimits())
			.toList();
	}

	/**
	 * Returns the format level that all instances support, or 0 while one of them is
	 * starting, because its deployment may yet be rolled back.
	 */
	synchronized int formatLevel() {
		if (!this.fromFirstRow && this.coveredMillis <= REMEMBERED_MILLIS) {
			// The last row of a silent instance may precede the loaded snapshot.
			return 0;
		}
		return this.known.values()
			.stream()
			.filter(this::isRemembered)
			.mapToInt((instance) -> instance.report().getReady() ? instance.report().getFormatLevel() : 0)
			.min()
			.orElse(0);
	}

	private record Instance(long writer, InstanceReport report, @Nullable ServerAddress parsed, long seenMillis,
			long coveredMillis) {

		boolean isClient() {
			return this.parsed == null;
		}

		ServerAddress address() {
			return Objects.requireNonNull(this.parsed);
		}

	}

}
