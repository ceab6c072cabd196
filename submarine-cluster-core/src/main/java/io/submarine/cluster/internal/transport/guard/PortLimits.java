package io.submarine.cluster.internal.transport.guard;

import java.time.Duration;

/**
 * The limits that a cluster port applies to its callers. All limits are checked before a
 * message is decoded.
 *
 * @param messageBytes the maximum size of a message. It must be large enough for a batch
 * of commands, a page of a list result, and a chunk of a snapshot. The partially received
 * messages of one connection may total four times this size
 * @param connectionsPerAddress the maximum number of connections from one IP address
 * @param connections the maximum total number of connections
 * @param handshake the time within which a new connection must authenticate and start
 * using HTTP/2
 * @param firstCall the time within which a new connection must make its first valid call
 * @param idle how long a connection may remain open without an active call after its
 * first call; also the time within which a message must be received completely
 * @param incompleteBytesOfAll the maximum total size of the partially received messages
 * on all connections; Raft connections from other servers are exempt
 */
public record PortLimits(int messageBytes, int connectionsPerAddress, int connections, Duration handshake,
		Duration firstCall, Duration idle, long incompleteBytesOfAll) {

	/**
	 * The maximum size in bytes of the headers of a call.
	 */
	public static final int METADATA_BYTES = 8 * 1024;

	/**
	 * The maximum number of concurrent gRPC calls on one connection.
	 */
	public static final int CALLS_PER_CONNECTION = 256;

	/**
	 * The maximum number of requests on one stream that are waiting for a response. At
	 * this limit, the server stops reading from the stream until it has sent enough
	 * responses.
	 */
	public static final int REQUESTS_PER_CALL = 1024;

	/**
	 * The time window for {@link #RESETS_PER_WINDOW} and
	 * {@link #CONTROL_FRAMES_PER_WINDOW}.
	 */
	public static final Duration WINDOW = Duration.ofSeconds(10);

	/**
	 * The maximum number of HTTP/2 streams that a connection may reset within one
	 * {@link #WINDOW}.
	 */
	public static final int RESETS_PER_WINDOW = 500;

	/**
	 * The maximum number of SETTINGS, PRIORITY and empty frames that a connection may
	 * send within one {@link #WINDOW}.
	 */
	static final int CONTROL_FRAMES_PER_WINDOW = 100;

	/**
	 * The minimum interval that a caller must leave between two keepalive pings on a
	 * connection.
	 */
	static final Duration PING_INTERVAL = Duration.ofSeconds(5);

	/**
	 * The default limits, which are intended for a cluster whose instances run on
	 * mutually trusted hosts.
	 */
	public static final PortLimits DEFAULT = new PortLimits(8 * 1024 * 1024, 256, 8192);

	/**
	 * Creates limits that allow the partially received messages on all connections to
	 * occupy a quarter of the maximum heap size, or the limit for a single connection if
	 * that is larger.
	 */
	public PortLimits(int messageBytes, int connectionsPerAddress, int connections, Duration handshake,
			Duration firstCall, Duration idle) {
		this(messageBytes, connectionsPerAddress, connections, handshake, firstCall, idle,
				Math.max(4L * messageBytes, Runtime.getRuntime().maxMemory() / 4));
	}

	/**
	 * Creates limits with the default timeouts.
	 * @param messageBytes the maximum size of a message
	 * @param connectionsPerAddress the maximum number of connections from one IP address
	 * @param connections the maximum total number of connections
	 */
	public PortLimits(int messageBytes, int connectionsPerAddress, int connections) {
		this(messageBytes, connectionsPerAddress, connections, Duration.ofSeconds(8), Duration.ofSeconds(10),
				Duration.ofSeconds(60));
	}

	/**
	 * Returns the maximum total size in bytes of the partially received messages on one
	 * connection.
	 */
	long incompleteBytes() {
		return 4L * this.messageBytes;
	}

}
