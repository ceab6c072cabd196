package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.retry.RetryQueueSettings;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a client.
 *
 * @param cluster the cluster's name
 * @param memberName the name of this process in its view of the cluster
 * @param servers the servers to ask first; their answers name the present ones
 * @param name the DNS name of the instances; {@code null} with a fixed server list. It
 * uses no server with another name, and looks this one up unless its process is an
 * instance
 * @param operationTimeout how long a scan waits for its first page
 * @param sessionTtl how long the cluster keeps the session of a client that does not
 * renew it
 * @param maxPending the maximum number of writes in flight, and of unanswered request
 * numbers; not more than the cluster allows a session
 * @param statusInterval how often the servers in use are asked for their status, unless
 * it comes with the replies to heartbeats
 * @param maxBackOff the maximum pause between two attempts
 * @param callbackThreads how many watches are called at the same time
 * @param retryQueue settings of the retry queue
 * @param readsWithoutQuorum whether local reads are allowed while the quorum is lost
 */
public record ClientSettings(String cluster, String memberName, List<ServerAddress> servers,
		@Nullable ServerAddress name, Duration operationTimeout, Duration sessionTtl, int maxPending,
		Duration statusInterval, Duration maxBackOff, int callbackThreads, RetryQueueSettings retryQueue,
		boolean readsWithoutQuorum) {

	/** The default status interval. */
	public static final Duration STATUS_INTERVAL = Duration.ofSeconds(4);

	/** The default maximum pause between two attempts. */
	public static final Duration MAX_BACK_OFF = Duration.ofSeconds(1);

	/** The property that sets {@link #maxPending()}, for messages. */
	static final String MAX_PENDING_PROPERTY = "submarine.cluster.client.max-pending";

	/**
	 * Checks the values.
	 * @throws IllegalArgumentException if a value is out of range
	 */
	public ClientSettings {
		servers = List.copyOf(servers);
		if (servers.isEmpty()) {
			throw new IllegalArgumentException("client of cluster %s: no server addresses".formatted(cluster));
		}
		requirePositive("operation timeout", operationTimeout);
		requirePositive("sessionTimeout", sessionTtl);
		requirePositive("status interval", statusInterval);
		requirePositive("maximum back-off", maxBackOff);
		requireBetween("pending changes", maxPending, 1, 65_536);
		requireBetween("callback threads", callbackThreads, 1, 1_024);
	}

	private static void requirePositive(String what, Duration value) {
		if (value.isNegative() || value.isZero()) {
			throw new IllegalArgumentException("client: %s is %s, must be positive".formatted(what, value));
		}
	}

	private static void requireBetween(String what, int value, int min, int max) {
		if (value < min || value > max) {
			throw new IllegalArgumentException(
					"client: %s is %s, must be between %s and %s".formatted(what, value, min, max));
		}
	}

	/**
	 * Default settings.
	 * @param cluster the cluster's name
	 * @param memberName the name of this process
	 * @param servers the servers to ask first
	 * @return the settings
	 */
	public static ClientSettings of(String cluster, String memberName, List<ServerAddress> servers) {
		return new ClientSettings(cluster, memberName, servers, null, Duration.ofSeconds(5), Duration.ofSeconds(30),
				1_024, STATUS_INTERVAL, MAX_BACK_OFF, 3, RetryQueueSettings.DEFAULT, true);
	}

}
