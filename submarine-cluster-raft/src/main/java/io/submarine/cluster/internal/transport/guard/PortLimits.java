package io.submarine.cluster.internal.transport.guard;

import io.submarine.cluster.internal.protocol.RequestLimits;
import java.time.Duration;

/**
 * The limits that a cluster port applies to its callers. All limits are checked before a
 * message is parsed.
 *
 * @param messageBytes the maximum size of a message. It must be large enough for a batch
 * of commands, a page of a list result, and a chunk of a snapshot
 * @param connectionsPerAddress the maximum number of connections from one IP address
 * @param connections the maximum total number of connections
 * @param handshake the time within which a new connection must authenticate
 * @param greeting the time within which a new connection must send a valid greeting
 * @param frame the time within which a large frame must be received completely
 * @param incompleteBytesOfAll the maximum total size of the partially received frames on
 * all connections; connections from other servers may exceed it
 */
public record PortLimits(int messageBytes, int connectionsPerAddress, int connections, Duration handshake,
		Duration greeting, Duration frame, long incompleteBytesOfAll) {

	/**
	 * The maximum number of open streams on one connection.
	 */
	public static final int STREAMS_PER_CONNECTION = 256;

	/**
	 * The number of requests without a response at which the server stops reading from a
	 * connection.
	 */
	public static final int REQUESTS_PER_CONNECTION = 1024;

	/**
	 * The time window for {@link #CANCELLATIONS_PER_WINDOW} and
	 * {@link #CONTROL_FRAMES_PER_WINDOW}.
	 */
	public static final Duration WINDOW = RequestLimits.CANCELLATION_WINDOW;

	/**
	 * The maximum number of open streams that a connection may cancel within one
	 * {@link #WINDOW}.
	 */
	public static final int CANCELLATIONS_PER_WINDOW = RequestLimits.CANCELLATIONS;

	/**
	 * The maximum number of frames without an effect, such as pings, that a connection
	 * may send within one {@link #WINDOW}. Cancellations use up the same allowance.
	 */
	public static final int CONTROL_FRAMES_PER_WINDOW = 50_000;

	/**
	 * The default limits, which are intended for a cluster whose instances run on
	 * mutually trusted hosts.
	 */
	public static final PortLimits DEFAULT = new PortLimits(8 * 1024 * 1024, 256, 8192);

	/**
	 * Creates limits that allow the partially received frames on all connections to
	 * occupy a quarter of the maximum heap size, or two messages if that is more.
	 */
	public PortLimits(int messageBytes, int connectionsPerAddress, int connections, Duration handshake,
			Duration greeting, Duration frame) {
		this(messageBytes, connectionsPerAddress, connections, handshake, greeting, frame,
				Math.max(2L * messageBytes, Runtime.getRuntime().maxMemory() / 4));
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

}
