package io.submarine.cluster.internal.actuator.metrics;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.QuotaUsage;
import io.submarine.cluster.internal.stats.ReplicaView;

/**
 * The meters of the quotas for transient entries and tasks. A quota gets its meters when
 * it is first used, so that applications without sessions and rate limits export no
 * additional time series. This class does not need a lock, because {@link MeterUpdates}
 * makes one call at a time.
 */
final class QuotaMeters {

	private static final long CHECK_INTERVAL = TimeUnit.SECONDS.toNanos(1);

	private final MonitoredServer server;

	private final Meters meters;

	private final LongSupplier clock;

	private final Set<String> bound = new HashSet<>();

	private long nextCheck;

	QuotaMeters(MonitoredServer server, Meters meters, LongSupplier clock) {
		this.server = server;
		this.meters = meters;
		this.clock = clock;
		this.nextCheck = clock.getAsLong();
	}

	/**
	 * Registers the missing meters. This method is called for every write to the log, so
	 * it checks at most once per second.
	 */
	void bindUsedQuotas() {
		long now = this.clock.getAsLong();
		if (now - this.nextCheck >= 0) {
			this.nextCheck = now + CHECK_INTERVAL;
			for (QuotaUsage usage : quotas()) {
				if (usage.entries() + usage.evictions() + usage.rejections() > 0 && this.bound.add(usage.name())) {
					bind(usage.name());
				}
			}
		}
	}

	private void bind(String name) {
		Meters quota = this.meters.with("quota", name);
		quota.bytes().gauge("quota.size", "Memory used by the entries of a quota", () -> read(name, QuotaUsage::bytes));
		quota.bytes()
			.gauge("quota.limit", "Maximum memory that a quota is allowed to use",
					() -> read(name, QuotaUsage::maxBytes));
		if (name.equals(QuotaUsage.TASKS)) {
			return;
		}
		quota.count("quota.rejections", "Number of writes that the cluster rejected because a quota was full",
				() -> read(name, QuotaUsage::rejections));
		quota.count("quota.evictions", "Number of entries that the cluster evicted from a full quota",
				() -> read(name, QuotaUsage::evictions));
	}

	private double read(String name, ToDoubleFunction<QuotaUsage> value) {
		return quotas().stream().filter((usage) -> usage.name().equals(name)).mapToDouble(value).sum();
	}

	private List<QuotaUsage> quotas() {
		return this.server.replica().map(ReplicaView::quotas).orElseGet(List::of);
	}

}
