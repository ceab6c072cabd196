package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import com.google.common.base.Preconditions;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.retry.RetryQueueSettings;

/**
 * The settings of a cluster client.
 *
 * @param cluster the name of the cluster
 * @param displayName the name that identifies the cluster in messages
 * @param memberName the name under which this instance appears in its own view of the
 * cluster
 * @param servers the seed servers to contact first; the client learns the current servers
 * from their responses
 * @param operationTimeout how long a scan waits for its first page
 * @param sessionTtl how long the cluster keeps the client's session if the client stops
 * renewing it
 * @param maxPending the maximum number of writes in flight, which is also the size of the
 * window of unanswered request numbers; must not exceed the cluster's limit per session
 * @param statusInterval how often the client polls the status of the servers that it
 * uses, unless the status already arrives with heartbeat replies
 * @param maxBackOff the maximum delay between two attempts
 * @param callbackThreads the number of watch listeners that can run concurrently
 * @param retryQueue the settings of the retry queue
 * @param readsWithoutQuorum whether local reads are allowed while the cluster has no
 * quorum
 */
public record ClientSettings(String cluster, String displayName, String memberName, List<ServerAddress> servers,
		Duration operationTimeout, Duration sessionTtl, int maxPending, Duration statusInterval, Duration maxBackOff,
		int callbackThreads, RetryQueueSettings retryQueue, boolean readsWithoutQuorum) {

	/**
	 * The default interval between status requests.
	 */
	public static final Duration STATUS_INTERVAL = Duration.ofSeconds(4);

	/**
	 * The default maximum delay between two attempts.
	 */
	public static final Duration MAX_BACK_OFF = Duration.ofSeconds(1);

	public static final Duration SESSION_TTL = Duration.ofSeconds(30);

	/**
	 * Validates the settings.
	 * @throws IllegalArgumentException if a value is out of range
	 */
	public ClientSettings {
		servers = List.copyOf(servers);
		requirePositive("submarine.cluster.operation-timeout", operationTimeout);
		requirePositive("sessionTtl", sessionTtl);
		requirePositive("statusInterval", statusInterval);
		requirePositive("maxBackOff", maxBackOff);
		requireBetween("maxPending", maxPending, 1, 65_536);
		requireBetween("watchThreads", callbackThreads, 1, 1_024);
	}

	private static void requirePositive(String what, Duration value) {
		Preconditions.checkArgument(value.compareTo(Duration.ZERO) > 0, "'%s' must be positive, but is %s", what,
				value);
	}

	private static void requireBetween(String what, int value, int min, int max) {
		Preconditions.checkArgument(value >= min && value <= max, "'%s' must be between %s and %s, but is %s", what,
				min, max, value);
	}

	/**
	 * Creates settings with default values for all timeouts and limits.
	 * @param cluster the name of the cluster
	 * @param memberName the name of this instance
	 * @param servers the seed servers to contact first
	 * @return the settings
	 */
	public static ClientSettings of(String cluster, String memberName, List<ServerAddress> servers) {
		return new ClientSettings(cluster, cluster, memberName, servers, Duration.ofSeconds(5), SESSION_TTL, 1_024,
				STATUS_INTERVAL, MAX_BACK_OFF, 3, RetryQueueSettings.DEFAULT, true);
	}

}
