package io.submarine.cluster.internal.transport.guard;

import java.time.Duration;

/**
 * The limits for callers of a cluster port. Each is checked before a message is decoded.
 *
 * @param messageBytes the maximum size of a message. A batch of commands, a page of a
 * list and a chunk of a snapshot must fit. The incomplete messages of a connection may
 * have four times this size together
 * @param connectionsPerAddress the maximum number of connections from one IP address
 * @param connections the maximum number of connections in total
 * @param handshake the time until a connection must be authenticated and use HTTP/2
 * @param firstCall the time until a connection must make its first valid call
 * @param idle the time that a connection may stay without a call after that, and the time
 * until a message must be complete
 * @param incompleteBytesOfAll the maximum size of the incomplete messages of all
 * connections; servers may exceed it
 */
public record PortLimits(int messageBytes, int connectionsPerAddress, int connections, Duration handshake,
		Duration firstCall, Duration idle, long incompleteBytesOfAll) {

	/** The maximum size of a call's headers. */
	public static final int METADATA_BYTES = 8 * 1024;

	/** The maximum number of calls in flight on one connection. */
	public static final int CALLS_PER_CONNECTION = 256;

	/**
	 * The maximum number of unanswered requests on one stream. No more are read until
	 * some are answered.
	 */
	public static final int REQUESTS_PER_CALL = 1024;

	/** The period for the two limits below. */
	static final Duration WINDOW = Duration.ofSeconds(10);

	/** The maximum number of streams that a connection may reset in a window. */
	static final int RESETS_PER_WINDOW = 500;

	/**
	 * The maximum number of SETTINGS, PRIORITY and empty frames of a connection in a
	 * window.
	 */
	static final int CONTROL_FRAMES_PER_WINDOW = 100;

	/** The minimum time between two pings of a connection. */
	static final Duration PING_INTERVAL = Duration.ofSeconds(5);

	/** Limits for a cluster whose members trust each other's hosts. */
	public static final PortLimits DEFAULT = new PortLimits(8 * 1024 * 1024, 256, 8192);

	/**
	 * Checks the values that users can set.
	 * @throws IllegalArgumentException with the name of a limit that is not positive
	 */
	public PortLimits {
		positive("connectionsPerAddress", connectionsPerAddress);
		positive("connections", connections);
	}

	/**
	 * Creates limits that allow incomplete messages of a quarter of the heap, or those of
	 * one connection.
	 */
	public PortLimits(int messageBytes, int connectionsPerAddress, int connections, Duration handshake,
			Duration firstCall, Duration idle) {
		this(messageBytes, connectionsPerAddress, connections, handshake, firstCall, idle,
				Math.max(4L * messageBytes, Runtime.getRuntime().maxMemory() / 4));
	}

	/**
	 * Creates limits with the default times.
	 * @param messageBytes the maximum size of a message
	 * @param connectionsPerAddress the maximum number of connections from one IP address
	 * @param connections the maximum number of connections in total
	 */
	public PortLimits(int messageBytes, int connectionsPerAddress, int connections) {
		this(messageBytes, connectionsPerAddress, connections, Duration.ofSeconds(3), Duration.ofSeconds(10),
				Duration.ofSeconds(60));
	}

	/** The maximum size of all incomplete messages of a connection. */
	long incompleteBytes() {
		return 4L * this.messageBytes;
	}

	private static void positive(String name, long value) {
		if (value <= 0) {
			throw new IllegalArgumentException("%s must be positive, not %s".formatted(name, value));
		}
	}

}
