package io.submarine.cluster.member;

import java.time.Instant;
import java.util.Map;

/**
 * The most recent heartbeat time and resource usage of a member, as reported by the Raft
 * leader.
 *
 * @param heartbeat the time at which the last heartbeat was received, according to the
 * Raft leader's clock
 * @param usage the member's recent resource usage, keyed by metric name. Each value is
 * either an average or a nested map of values. The map is empty if the member has not
 * reported any usage
 */
public record MemberReport(Instant heartbeat, Map<String, Object> usage) {

	public MemberReport {
		usage = Map.copyOf(usage);
	}

	/**
	 * Returns the numeric value of a single usage metric.
	 * @param name the name of the metric, for example {@code CPU_USED}
	 * @param otherwise the value to return if the member has not reported a number under
	 * that name
	 * @return the reported value, or the given default
	 */
	public double usage(String name, double otherwise) {
		return (this.usage.get(name) instanceof Number number) ? number.doubleValue() : otherwise;
	}

}
