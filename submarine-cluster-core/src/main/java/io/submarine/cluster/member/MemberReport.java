package io.submarine.cluster.member;

import java.time.Instant;
import java.util.Map;

/**
 * The most recent heartbeat time and resource usage of a member, as reported by the Raft
 * leader.
 * <p>
 * The usage contains averages over five minutes, and the latest samples in a nested map
 * under the key {@code last}. By default, an instance takes a sample with every third
 * heartbeat. The Raft leader publishes the reports every 10 seconds, and when a member
 * becomes suspect or recovers. The following values are reported if the operating system
 * provides them:
 * <ul>
 * <li>{@code CPU_CAPACITY} and {@code CPU_USED}: cores of the machine or container</li>
 * <li>{@code PROCESS_CPU_USED}: cores that the process uses</li>
 * <li>{@code MEMORY_CAPACITY} and {@code MEMORY_USED}: bytes of the machine or
 * container</li>
 * <li>{@code HEAP_MAX_BYTES} and {@code HEAP_USED_BYTES}: the heap of the JVM</li>
 * <li>{@code LOAD_AVERAGE}: the machine's load average of the last minute</li>
 * <li>{@code MAX_OPEN_FILES} and {@code OPEN_FILES}: files of the process</li>
 * <li>{@code DISK_TOTAL_BYTES} and {@code DISK_FREE_BYTES}: the disk of a server's data
 * directory</li>
 * </ul>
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
