package io.submarine.cluster;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lock cannot be acquired because other callers held it for the entire wait
 * time. The code that the lock protects was not executed. The {@linkplain #reason()
 * reason} is always {@link NotAppliedException.Reason#LOCK_TAKEN}, and the message
 * identifies the last known lock holder, if any.
 */
public final class LockTimeoutException extends NotAppliedException {

	private static final long serialVersionUID = 1L;

	private final String lockName;

	/**
	 * Creates an exception for a lock acquisition that has timed out.
	 * @param lockName the name of the lock
	 * @param waited the maximum time that the caller was willing to wait
	 * @param holder the ID of the member that holds the lock, or {@code null} if the
	 * holder is unknown
	 */
	public LockTimeoutException(String lockName, Duration waited, @Nullable String holder) {
		this(lockName, waited, holder, "");
	}

	/**
	 * Creates an exception whose message also tells the reader what to do.
	 * @param lockName the name of the lock
	 * @param waited the maximum time that the caller was allowed to wait
	 * @param holder the ID of the member that holds the lock, or {@code null} if the
	 * holder is unknown
	 * @param advice the sentences that end the message, or an empty string
	 */
	public LockTimeoutException(String lockName, Duration waited, @Nullable String holder, String advice) {
		super(Reason.LOCK_TAKEN,
				"Could not acquire lock '%.400s' within %s ms because it is held by %s".formatted(lockName,
						Math.max(0, waited.toMillis()), (holder != null) ? holder : "another caller")
						+ (advice.isEmpty() ? "" : ". " + advice),
				null);
		this.lockName = lockName;
	}

	/**
	 * Returns the name of the lock that could not be acquired.
	 * @return the lock name, exactly as the caller specified it
	 */
	public String lockName() {
		return this.lockName;
	}

}
