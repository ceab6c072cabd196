package io.submarine.cluster.internal.transport.frame;

import java.io.IOException;

/**
 * Describes what the other side of a connection did to end it. The message is a phrase
 * without a subject, such as "closed the connection", and contains no text that the other
 * side has sent.
 */
public final class DisconnectException extends IOException {

	private static final long serialVersionUID = 1L;

	private final Reason reason;

	/**
	 * Creates an exception.
	 * @param reason the kind of the failure
	 * @param phrase what the other side did
	 */
	public DisconnectException(Reason reason, String phrase) {
		super(phrase);
		this.reason = reason;
	}

	/**
	 * Creates an exception for a {@linkplain Reason#VIOLATION violation}.
	 * @param phrase what the other side did
	 * @return the exception
	 */
	public static DisconnectException violation(String phrase) {
		return new DisconnectException(Reason.VIOLATION, phrase);
	}

	/**
	 * Returns the kind of the failure.
	 * @return the reason
	 */
	public Reason reason() {
		return this.reason;
	}

	/** The kinds of failures. */
	public enum Reason {

		/** The other side closed the connection. */
		CLOSED,

		/** The other side stopped sending, for example because it has lost power. */
		SILENT,

		/** The other side broke a rule of the protocol, or exceeded a limit. */
		VIOLATION,

		/** The other side sent a request that its role does not allow. */
		NOT_ALLOWED,

		/** The other side uses HTTP/2, as the releases below format level 3 do. */
		EARLIER_RELEASE

	}

}
