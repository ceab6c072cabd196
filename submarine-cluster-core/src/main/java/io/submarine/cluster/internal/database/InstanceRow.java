package io.submarine.cluster.internal.database;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The row of a server or standby in the table {@code submarine_instance}.
 *
 * @param processId a random number that identifies the process
 * @param address the address at which other instances reach the instance
 * @param hostName the name of the machine or container, which appears in messages
 * @param heartbeat a number that the instance increases while it is running, and that is
 * at least its system time in milliseconds
 * @param position the end of the log from which the instance could recover the cluster,
 * or {@link LogPosition#NONE} if the instance has no such log or knows a leader
 * @param expiry whether the instance read that position after the lease had expired
 * @param movedTo where the instance can be reached if its machine has lost the address
 */
public record InstanceRow(long processId, ServerAddress address, String hostName, long heartbeat, LogPosition position,
		ExpiryReport expiry, @Nullable ServerAddress movedTo) {

	@Override
	public String toString() {
		return "%s on host %s".formatted(this.address, this.hostName);
	}

}
