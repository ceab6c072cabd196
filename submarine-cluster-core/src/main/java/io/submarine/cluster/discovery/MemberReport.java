package io.submarine.cluster.discovery;

import java.time.Instant;
import java.util.Map;

/**
 * The last report of the leader on a member.
 *
 * @param heartbeat when the last heartbeat was received, by the clock of the leader
 * @param usage the recent use of resources by name: averages, or groups of them; empty if
 * the member reported none
 */
public record MemberReport(Instant heartbeat, Map<String, Object> usage) {

	public MemberReport {
		usage = Map.copyOf(usage);
	}

	/**
	 * Returns one number of the usage.
	 * @param name the name, as in {@code CPU_USED}
	 * @param otherwise the result if the member reported no such number
	 * @return the number
	 */
	public double usage(String name, double otherwise) {
		return (this.usage.get(name) instanceof Number number) ? number.doubleValue() : otherwise;
	}

}
