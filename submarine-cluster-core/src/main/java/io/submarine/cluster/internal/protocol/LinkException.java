package io.submarine.cluster.internal.protocol;

import org.jspecify.annotations.Nullable;

/** A server could not be reached, or the connection to it was lost. */
public final class LinkException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final boolean sent;

	private final boolean refused;

	/**
	 * Reports a failure, and whether the request may have been received.
	 * @param message the reason, with the server's address
	 * @param sent whether the request may have reached the server
	 * @param cause the failure of the transport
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
	 * Creates the failure of a request that was not sent, because the server and this
	 * process do not fit together: wrong secret or certificate, another cluster, another
	 * protocol.
	 * @param message the reason, with the server's address
	 * @param cause the failure of the transport
	 * @return an exception for which {@link #refused()} is true
	 */
	public static LinkException refused(String message, @Nullable Throwable cause) {
		return new LinkException(message, false, true, cause);
	}

	/**
	 * Returns whether the request may have reached the server and been carried out.
	 * @return false if it was certainly not sent
	 */
	public boolean sent() {
		return this.sent;
	}

	/**
	 * Returns whether further attempts will fail too, until the settings of one of the
	 * two processes are changed.
	 * @return false if a later attempt may succeed
	 */
	public boolean refused() {
		return this.refused;
	}

}
