package io.submarine.cluster;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * A lock was not acquired, because others held it for as long as the caller would wait.
 * The work under the lock has not begun. The reason is
 * {@link NotAppliedException.Reason#LOCK_TAKEN}, and the message names the holder.
 */
public final class LockTimeoutException extends NotAppliedException {

	private static final long serialVersionUID = 1L;

	private final String lockName;

	/**
	 * Creates an exception for a wait that has ended.
	 * @param lockName the name of the lock
	 * @param waited how long the caller would wait
	 * @param holder the id of the member that holds the lock, if it is known
	 */
	public LockTimeoutException(String lockName, Duration waited, @Nullable String holder) {
		super(Reason.LOCK_TAKEN, "lock '%.400s' not acquired within %s ms: it is held by %s".formatted(lockName,
				Math.max(0, waited.toMillis()), (holder != null) ? holder : "another caller"), null);
		this.lockName = lockName;
	}

	/**
	 * The lock that was not acquired.
	 * @return its name, as the caller gave it
	 */
	public String lockName() {
		return this.lockName;
	}

}
