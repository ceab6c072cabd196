package io.submarine.cluster.internal.transport;

import java.time.Duration;

/**
 * Settings for the connections of this process to servers.
 *
 * @param connectTimeout the maximum duration of an attempt to connect; the first calls
 * wait for it
 * @param reconnectInterval the time between attempts after a lost connection
 * @param pingInterval the time without any data after which a peer gets a ping
 * @param pingTimeout the time without an answer to it after which the connection is
 * closed
 * @param maximumPendingBytes the maximum size of all unanswered requests to one server
 */
public record LinkSettings(Duration connectTimeout, Duration reconnectInterval, Duration pingInterval,
		Duration pingTimeout, long maximumPendingBytes) {

	/** For a local network, or one between data centers that are close to each other. */
	public static final LinkSettings DEFAULT = new LinkSettings(Duration.ofSeconds(2), Duration.ofSeconds(10),
			Duration.ofSeconds(3));

	/**
	 * Checks the values that users can set.
	 * @throws IllegalArgumentException with the name of a setting that is not positive
	 */
	public LinkSettings {
		positive("connectTimeout", connectTimeout.toMillis());
		positive("pingInterval", pingInterval.toNanos());
		positive("pingTimeout", pingTimeout.toNanos());
	}

	/**
	 * Creates settings that reconnect every 200 ms and allow 64 MiB of unanswered
	 * requests.
	 * @param connectTimeout the maximum duration of an attempt to connect
	 * @param pingInterval the time without any data after which a peer gets a ping
	 * @param pingTimeout the time without an answer to it after which the connection is
	 * closed
	 */
	public LinkSettings(Duration connectTimeout, Duration pingInterval, Duration pingTimeout) {
		this(connectTimeout, Duration.ofMillis(200), pingInterval, pingTimeout, 64L * 1024 * 1024);
	}

	/** The time without any data after which the connection is closed. */
	Duration silence() {
		return this.pingInterval.plus(this.pingTimeout);
	}

	private static void positive(String name, long value) {
		if (value <= 0) {
			throw new IllegalArgumentException("%s must be positive, not %s".formatted(name, value));
		}
	}

}
