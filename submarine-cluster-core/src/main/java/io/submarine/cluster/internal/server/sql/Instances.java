package io.submarine.cluster.internal.server.sql;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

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

	@GuardedBy("this")
	private final Map<Long, Pace> paces = new HashMap<>();

	/** Is kept, because most calls of the application ask for the status. */
	private volatile Live live = Live.of(List.of());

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
			ServerAddress address = report.getAddress().isEmpty() ? null : ServerAddress.parse(report.getAddress());
			Instance seen = new Instance(writer, report, address, this.newestMillis, this.coveredMillis);
			if (this.known.put(writer, seen) == null) {
				this.known.values().removeIf((instance) -> !isRemembered(instance));
				this.paces.keySet().retainAll(this.known.keySet());
			}
		}
		if (row.content().getCommandsCount() > 0) {
			this.paces.put(writer, this.paces.getOrDefault(writer, Pace.IDLE).after(this.newestMillis));
		}
		if (row.content().hasReport() || hasLivenessChanged()) {
			this.live = Live.of(this.known.values().stream().filter(this::isLive).toList());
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

	private synchronized boolean hasLivenessChanged() {
		for (Instance instance : this.known.values()) {
			if (isLive(instance) != this.live.writers().contains(instance.writer())) {
				return true;
			}
		}
		return false;
	}

	/** Returns whether the applied rows cover enough time to show every live instance. */
	synchronized boolean isComplete() {
		return this.fromFirstRow || this.coveredMillis > LIVE_MILLIS;
	}

	int count() {
		return this.live.writers().size();
	}

	/**
	 * Counts the other live instances that append one row after another.
	 * @param appendMillis the usual duration of an append
	 */
	synchronized int countBusy(double appendMillis) {
		int count = 0;
		for (long writer : this.live.writers()) {
			boolean busy = this.paces.getOrDefault(writer, Pace.IDLE).isBusy(this.newestMillis, appendMillis);
			count += (busy && writer != this.self) ? 1 : 0;
		}
		return count;
	}

	boolean isAlone() {
		return count() <= 1;
	}

	boolean isHousekeeper() {
		Instance housekeeper = this.live.housekeeper();
		return housekeeper != null && housekeeper.writer() == this.self;
	}

	/** Returns the housekeeper's ID, or {@code null} if only clients are running. */
	@Nullable ServerAddress leader() {
		Instance housekeeper = this.live.housekeeper();
		return (housekeeper != null) ? housekeeper.parsed() : null;
	}

	List<ServerAddress> servers() {
		return this.live.addresses();
	}

	/** Returns whether the given instance has joined before this one. */
	synchronized boolean isOlder(long writer) {
		Instance other = this.known.get(writer);
		Instance own = this.known.get(this.self);
		return other != null && own != null && BY_AGE.compare(other, own) < 0;
	}

	/** Returns whether an older instance that has not timed out has the given ID. */
	boolean isTaken(ServerAddress address) {
		return this.live.servers()
			.stream()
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

	private record Live(Set<Long> writers, List<Instance> servers, List<ServerAddress> addresses,
			@Nullable Instance housekeeper) {

		static Live of(List<Instance> all) {
			List<Instance> servers = all.stream().filter((instance) -> !instance.isClient()).toList();
			return new Live(all.stream().map(Instance::writer).collect(Collectors.toUnmodifiableSet()), servers,
					servers.stream().map(Instance::address).distinct().sorted().toList(),
					all.stream().min(BY_SUITABILITY).orElse(null));
		}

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
