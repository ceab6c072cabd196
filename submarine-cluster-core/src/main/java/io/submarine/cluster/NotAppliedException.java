package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The change was not applied, and never will be. A new attempt is safe. Whether it can
 * succeed depends on the {@link #reason()}.
 */
public sealed class NotAppliedException extends ClusterException
		permits ConditionFailedException, LockTimeoutException {

	private static final long serialVersionUID = 1L;

	private final Reason reason;

	/**
	 * Creates an exception for a change that was not applied for the given reason.
	 * @param reason why nothing was changed
	 * @param message the operation, why it was not applied, and what to do
	 * @param cause the last failure, if any
	 */
	public NotAppliedException(Reason reason, String message, @Nullable Throwable cause) {
		super(message, cause);
		this.reason = reason;
	}

	/**
	 * Why nothing was changed.
	 * @return the reason
	 */
	public Reason reason() {
		return this.reason;
	}

	/** Why a change was not applied. */
	public enum Reason {

		/** A condition of the caller did not hold: another writer was faster. */
		CONDITION_FAILED,

		/** The request is invalid, for example a malformed key. It will fail again. */
		INVALID_REQUEST,

		/**
		 * A key, value or transaction exceeds a limit. The message names the size, the
		 * limit and its property.
		 */
		LIMIT_EXCEEDED,

		/**
		 * The store is full. Delete something, or raise the limit that the message names.
		 */
		STORE_FULL,

		/** Too many requests are waiting. Try again later, and less often. */
		QUEUE_FULL,

		/** The lease or the session of the client has ended, or never existed. */
		LEASE_NOT_FOUND,

		/** The member that an event is addressed to never registered, or has left. */
		MEMBER_NOT_FOUND,

		/**
		 * No leader with a majority of the servers accepted the request in time. Once the
		 * loss of the quorum is known, calls fail at once, so pause before you try again.
		 */
		NO_QUORUM,

		/** The server or this client is stopping or has failed, or a disk is full. */
		SERVER_UNAVAILABLE,

		/** Others held a lock for as long as the caller would wait. */
		LOCK_TAKEN,

		/** The thread was interrupted while it waited for a lock. */
		INTERRUPTED,

		/**
		 * This library has a bug. The logs of the servers contain the stack trace: please
		 * report it. The request will fail again.
		 */
		APPLY_FAILED

	}

}
