package io.submarine.cluster.internal.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Indicates that a server could not be reached or that the connection to the server was
 * lost.
 */
public final class LinkException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final boolean sent;

	private final boolean refused;

	/**
	 * Creates an exception for a connection failure.
	 * @param message the reason for the failure, including the server's address
	 * @param sent whether the request may have reached the server
	 * @param cause the underlying transport failure, if any
	 */
	public LinkException(String message, boolean sent, @Nullable Throwable cause) {
		this(message, sent, false, cause);
	}

	private LinkException(String message, boolean sent, boolean refused, @Nullable Throwable cause) {
		super(message, cause);
		this.sent = sent;
		this.refused = refused;
	}

	/**
	 * Creates an exception for a request that was not sent because the server and this
	 * instance are incompatible. Examples are a wrong secret or certificate, a different
	 * cluster, and a different protocol.
	 * @param message the reason for the failure, including the server's address
	 * @param cause the underlying transport failure, if any
	 * @return an exception for which {@link #refused()} returns {@code true}
	 */
	public static LinkException refused(String message, @Nullable Throwable cause) {
		return new LinkException(message, false, true, cause);
	}

	/**
	 * Returns whether the request may have reached the server and been executed.
	 * @return {@code false} if the request was definitely not sent
	 */
	public boolean sent() {
		return this.sent;
	}

	/**
	 * Returns whether the connection was rejected because of a configuration mismatch.
	 * Retries then keep failing until the configuration of the server or of this instance
	 * is changed.
	 * @return {@code false} if a later attempt may succeed
	 */
	public boolean refused() {
		return this.refused;
	}

}
