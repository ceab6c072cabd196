package io.submarine.cluster.internal.transport;

import java.time.Duration;

/**
 * Settings for the outgoing connections from this instance to servers.
 *
 * @param connectTimeout the maximum duration of a connection attempt; requests that are
 * made during the first attempt wait for its result
 * @param reconnectInterval the delay between connection attempts after a connection is
 * lost
 * @param pingInterval how long a connection may go without receiving data before a
 * keepalive ping is sent
 * @param pingTimeout how long to wait for the response to a ping before closing the
 * connection
 * @param maximumPendingBytes the maximum total size of the requests to one server that
 * are waiting for a response
 */
public record LinkSettings(Duration connectTimeout, Duration reconnectInterval, Duration pingInterval,
		Duration pingTimeout, long maximumPendingBytes) {

	/**
	 * The default settings, which suit a local network or a low-latency network between
	 * nearby data centers.
	 */
	public static final LinkSettings DEFAULT = new LinkSettings(Duration.ofSeconds(2), Duration.ofSeconds(10),
			Duration.ofSeconds(3));

	/**
	 * Creates settings with a reconnect interval of 200 ms and a limit of 64 MiB for
	 * requests that are waiting for a response.
	 * @param connectTimeout the maximum duration of a connection attempt
	 * @param pingInterval how long a connection may go without receiving data before a
	 * keepalive ping is sent
	 * @param pingTimeout how long to wait for the response to a ping before closing the
	 * connection
	 */
	public LinkSettings(Duration connectTimeout, Duration pingInterval, Duration pingTimeout) {
		this(connectTimeout, Duration.ofMillis(200), pingInterval, pingTimeout, 64L * 1024 * 1024);
	}

	/**
	 * Returns how long a connection can go without receiving data before it is closed,
	 * which is the ping interval plus the ping timeout.
	 */
	Duration silence() {
		return this.pingInterval.plus(this.pingTimeout);
	}

}
