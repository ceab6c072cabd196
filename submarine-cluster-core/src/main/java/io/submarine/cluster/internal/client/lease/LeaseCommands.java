package io.submarine.cluster.internal.client.lease;

import java.time.Duration;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LeaseRevoke;

/** Factory methods for the commands that grant and revoke a lease. */
public final class LeaseCommands {

	private LeaseCommands() {
	}

	/**
	 * Returns the command that grants a lease for the library's own entries.
	 * @param ttl the time to live
	 * @return the command
	 */
	public static Command grant(Duration ttl) {
		LeaseGrant.Builder grant = LeaseGrant.newBuilder().setTtlMillis(ttl.toMillis());
		return Command.newBuilder().setReservedKeys(true).setLeaseGrant(grant).build();
	}

	public static Command revoke(long lease) {
		return Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(lease)).build();
	}

}
