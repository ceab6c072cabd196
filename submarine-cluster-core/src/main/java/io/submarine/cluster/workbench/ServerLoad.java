package io.submarine.cluster.workbench;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.member.MemberReport;
import org.jspecify.annotations.Nullable;

/**
 * The current load of a server, which a {@link PlacementStrategy} uses to rank the
 * servers.
 *
 * @param server the member record of the server
 * @param running the number of registered interpreters that were started on the server
 * @param starting the number of interpreters that are currently being started on the
 * server
 * @param report the server's most recent usage report, or {@code null} if none is
 * available yet
 */
public record ServerLoad(ClusterMember server, int running, int starting, @Nullable MemberReport report) {

	/**
	 * Returns the total number of interpreters on the server, including those that are
	 * still starting.
	 * @return the sum of the running and the starting interpreters
	 */
	public int processes() {
		return this.running + this.starting;
	}

}
