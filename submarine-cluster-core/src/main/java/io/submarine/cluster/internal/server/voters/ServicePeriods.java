package io.submarine.cluster.internal.server.voters;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.ServicePeriod;

/**
 * The periods of system time during which a data set is known to have had a leader. They
 * show whether the data set was running when a recovery replaced it. The instances of a
 * data set share these periods, so they outlast a rolling update.
 *
 * @param periods the periods in chronological order
 */
record ServicePeriods(List<ServicePeriod> periods) {

	/**
	 * The longest time without a leader that does not end a period. It covers elections
	 * on overloaded servers, during which a cluster has not lost its quorum.
	 */
	private static final long TOLERANCE_MILLIS = TimeUnit.SECONDS.toMillis(30);

	/**
	 * The number of recent periods that are kept, which bounds the size of a report.
	 */
	private static final int MAX_PERIODS = 16;

	/**
	 * Merges the reported periods of a data set that has a leader at the given time.
	 */
	static ServicePeriods until(long nowMillis, Stream<ServicePeriod> reported) {
		ServicePeriod now = ServicePeriod.newBuilder().setStartMillis(nowMillis).setEndMillis(nowMillis).build();
		List<ServicePeriod> merged = new ArrayList<>();
		for (ServicePeriod period : Stream.concat(reported, Stream.of(now))
			.sorted(Comparator.comparingLong(ServicePeriod::getStartMillis))
			.toList()) {
			int last = merged.size() - 1;
			if (last < 0 || period.getStartMillis() - merged.get(last).getEndMillis() > TOLERANCE_MILLIS) {
				merged.add(period);
			}
			else if (period.getEndMillis() > merged.get(last).getEndMillis()) {
				merged.set(last, merged.get(last).toBuilder().setEndMillis(period.getEndMillis()).build());
			}
		}
		return new ServicePeriods(List.copyOf(merged.subList(Math.max(0, merged.size() - MAX_PERIODS), merged.size())));
	}

	/**
	 * Returns whether the data set was running at the given time. The last period has no
	 * end, because the given time may come from a clock that is ahead.
	 */
	boolean contains(long millis) {
		return millis > this.periods.get(this.periods.size() - 1).getStartMillis() || this.periods.stream()
			.anyMatch((period) -> period.getStartMillis() < millis && millis <= period.getEndMillis());
	}

}
