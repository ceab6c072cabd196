package io.submarine.cluster.internal.protocol;

/**
 * A connection to a remote server. The connection is established automatically and is
 * re-established whenever it is lost.
 * <p>
 * Calls made during the first connection attempt wait for that attempt to finish. After
 * that, a call made while disconnected fails immediately with a {@link LinkException}
 * that reports the request as not sent.
 */
public interface Connection extends ClusterService, AutoCloseable {

	/** Fails all pending calls and streams, and closes the connection. */
	@Override
	void close();

}
