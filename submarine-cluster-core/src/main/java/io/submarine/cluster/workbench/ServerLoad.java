package io.submarine.cluster.workbench;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.discovery.MemberReport;
import org.jspecify.annotations.Nullable;

/**
 * The load of a server, for a {@link PlacementStrategy}.
 *
 * @param server the server
 * @param running the number of interpreters that were started for it
 * @param starting the number of interpreters that are being started for it
 * @param report the last report on the server; {@code null} if there is no report yet
 */
public record ServerLoad(ClusterMember server, int running, int starting, @Nullable MemberReport report) {

	/**
	 * The number of interpreters, including those that are being started.
	 * @return the number
	 */
	public int processes() {
		return this.running + this.starting;
	}

}
