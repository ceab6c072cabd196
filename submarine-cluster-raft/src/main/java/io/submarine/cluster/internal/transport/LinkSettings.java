package io.submarine.cluster.internal.transport;

import java.time.Duration;

/**
 * Settings for the connections between instances.
 *
 * @param connectTimeout the maximum duration of a TCP connection attempt, and the time
 * for which requests wait for the first connection
 * @param reconnectInterval the delay between connection attempts after a connection is
 * lost
 * @param silence how long a connection may go without receiving data before it is closed.
 * It also determines how often an idle side sends pings, so both sides need the same
 * value
 * @param maximumPendingBytes the maximum total size of the requests to one server that
 * are waiting for a response
 */
public record LinkSettings(Duration connectTimeout, Duration reconnectInterval, Duration silence,
		long maximumPendingBytes) {

	/**
	 * The default settings, which suit a local network or a low-latency network between
	 * nearby data centers.
	 */
	public static final LinkSettings DEFAULT = new LinkSettings(Duration.ofSeconds(2), Duration.ofSeconds(13));

	/**
	 * Creates settings with a reconnect interval of 200 ms and a limit of 64 MiB for
	 * requests that are waiting for a response.
	 * @param connectTimeout the maximum duration of a connection attempt
	 * @param silence how long a connection may go without receiving data
	 */
	public LinkSettings(Duration connectTimeout, Duration silence) {
		this(connectTimeout, Duration.ofMillis(200), silence, 64L * 1024 * 1024);
	}

}
