package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a change was not applied and is guaranteed never to be applied. It is
 * therefore safe to retry the operation. Whether a retry can succeed depends on the
 * {@link #reason()}.
 */
public sealed class NotAppliedException extends ClusterException
		permits ConditionFailedException, LockTimeoutException {

	private static final long serialVersionUID = 1L;

	private final Reason reason;

	/**
	 * Creates an exception for a change that was not applied.
	 * @param reason the reason why the change was not applied
	 * @param message the detail message, which should describe the operation, why it was
	 * not applied and what the user can do
	 * @param cause the most recent underlying failure, or {@code null} if there is none
	 */
	public NotAppliedException(Reason reason, String message, @Nullable Throwable cause) {
		super(message, cause);
		this.reason = reason;
	}

	/**
	 * Returns the reason why the change was not applied.
	 * @return the reason
	 */
	public Reason reason() {
		return this.reason;
	}

	/**
	 * The possible reasons why a change was not applied.
	 */
	public enum Reason {

		/**
		 * A condition of the write was not met, typically because another writer modified
		 * the entry first.
		 */
		CONDITION_FAILED,

		/**
		 * The request is invalid, for example because a key is malformed. Retrying the
		 * same request fails again.
		 */
		INVALID_REQUEST,

		/**
		 * A key, a value or a transaction exceeds a size limit. The exception message
		 * states the actual size, the limit and the property that configures the limit.
		 */
		LIMIT_EXCEEDED,

		/**
		 * The key-value store is full. Delete entries, or increase the limit that is
		 * named in the exception message.
		 */
		STORE_FULL,

		/**
		 * Too many requests are pending. Retry later and reduce the request rate.
		 */
		QUEUE_FULL,

		/**
		 * The lease, or the client's session, has expired, was revoked, or never existed.
		 */
		LEASE_NOT_FOUND,

		/**
		 * An event is addressed to a member that has never registered or has left the
		 * cluster.
		 */
		MEMBER_NOT_FOUND,

		/**
		 * No Raft leader with a quorum accepted the request before the timeout. Once an
		 * instance has detected that the quorum is lost, its calls fail immediately, so
		 * add a delay before you retry.
		 */
		NO_QUORUM,

		/**
		 * The server or the calling instance is shutting down or has failed, or a
		 * server's disk is full.
		 */
		SERVER_UNAVAILABLE,

		/**
		 * A lock could not be acquired because other callers held it for the entire wait
		 * time.
		 */
		LOCK_TAKEN,

		/**
		 * The calling thread was interrupted while it was waiting for a lock.
		 */
		INTERRUPTED,

		/**
		 * The servers failed to apply the change because of a bug in this library.
		 * Retrying the same request fails again. Please report the bug with the stack
		 * trace from the server logs.
		 */
		APPLY_FAILED

	}

}
