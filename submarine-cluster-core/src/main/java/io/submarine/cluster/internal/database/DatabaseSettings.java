package io.submarine.cluster.internal.database;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an instance in database mode.
 *
 * @param cluster the name of the cluster
 * @param displayName the name that identifies the cluster in messages
 * @param self the address of this instance, or {@code null} for a client, which only
 * reads the tables
 * @param hostName the name of this machine or container
 * @param lease how long a voter serves after it has sent a successful renewal
 * @param lockTime how long this instance wants to trust a lock without a renewal
 */
public record DatabaseSettings(String cluster, String displayName, @Nullable ServerAddress self, String hostName,
		Duration lease, Duration lockTime) {

	private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

	/**
	 * Returns the usual interval between two polls, which is two seconds unless the lease
	 * is very short.
	 */
	public long intervalNanos() {
		return intervalNanos(this.lease);
	}

	static long intervalNanos(Duration lease) {
		return Math.min(MAX_INTERVAL_NANOS, lease.toNanos() / 5);
	}

	/**
	 * Returns the interval between two polls while the instance is waiting for something.
	 */
	public long shortIntervalNanos() {
		return intervalNanos() / 4;
	}

	/**
	 * Returns the interval between two polls while two instances are watching each
	 * other's heartbeats in order to admit each other.
	 */
	long admissionIntervalNanos() {
		return shortIntervalNanos() / 5;
	}

}
