package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

import io.submarine.cluster.internal.protocol.ServerReport;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Detects two running servers that identify themselves with the same address. Neither of
 * them can notice that, because a server never contacts its own address, but a third
 * server receives reports from both. This class is thread-safe.
 */
final class AddressClaims {

	/**
	 * For each address, when each server ID was first and last reported with it.
	 */
	@GuardedBy("this")
	private final Map<String, Map<Integer, Period>> claims = new TreeMap<>();

	synchronized void record(ServerReport report, long now) {
		if (report.getId() != 0) {
			this.claims.computeIfAbsent(report.getAddress(), (address) -> new TreeMap<>())
				.merge(report.getId(), new Period(now, now), (before, next) -> new Period(before.first, now));
		}
	}

	/**
	 * Checks that no address is in use by two servers. A server that restarts with an
	 * empty disk also changes its ID, so two IDs must overlap for longer than a delayed
	 * report can explain.
	 */
	synchronized Decision check(long now) {
		this.claims.values()
			.forEach((ids) -> ids.values().removeIf((period) -> now - period.last > 2 * ServerReports.VALID_NANOS));
		this.claims.values().removeIf(Map::isEmpty);
		for (Map.Entry<String, Map<Integer, Period>> claim : this.claims.entrySet()) {
			Collection<Period> periods = claim.getValue().values();
			if (periods.size() > 1 && periods.stream()
				.allMatch((one) -> periods.stream()
					.allMatch((other) -> one.last - other.first > ServerReports.VALID_NANOS))) {
				return Reason.ADDRESS_CLAIMED_TWICE.with(claim.getKey());
			}
		}
		return Decision.PROCEED;
	}

	private record Period(long first, long last) {
	}

}
