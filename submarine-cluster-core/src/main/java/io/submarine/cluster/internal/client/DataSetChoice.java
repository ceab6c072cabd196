package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.function.LongPredicate;

import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * Selects the data set that the client works with. Every bootstrap, restore, recovery or
 * takeover creates a data set with a new ID, so servers with old and new data may be
 * running at the same time.
 * <p>
 * Must be used only on the client thread, except for {@link #chosen} and the methods for
 * the lock trust.
 */
interface DataSetChoice {

	/**
	 * How long the selected data set must be in doubt before the client abandons it
	 * without proof that it has been replaced.
	 */
	long WAIT_NANOS = Duration.ofSeconds(3).toNanos();

	/**
	 * Returns the ID of the selected data set, or 0 if none has been selected yet.
	 */
	long chosen();

	/**
	 * Returns the ID of the history that the selected data set belongs to, or 0 if no
	 * data set has been selected yet. Leases, sessions and revisions remain valid for as
	 * long as this ID stays the same.
	 */
	long history();

	/**
	 * Returns how long the selected data set lets a holder trust a lock, or 0 if there is
	 * no limit.
	 */
	long maxLockTrustMillis();

	/**
	 * Limits the given time to the lock trust of the selected data set.
	 */
	default Duration limitLockTrust(Duration wanted) {
		long limit = maxLockTrustMillis();
		return (limit != 0 && limit < wanted.toMillis()) ? Duration.ofMillis(limit) : wanted;
	}

	/**
	 * Returns whether the client may use a server that reports the given data set ID. A
	 * server that has no data yet reports 0, which is always allowed.
	 */
	boolean allows(long dataSet);

	/**
	 * Returns the only data set that may be selected while the server in this process has
	 * the given status, or {@code null} if that server does not restrict the selection.
	 */
	@Nullable Long requiredBy(ReportedStatus localServer);

	/**
	 * Updates the selection with the status of a server that is a voter or expects to
	 * become one.
	 * @param serves whether the server has finished starting and is serving requests
	 * @param local whether the server runs in this process
	 * @param isLeaderlessSince tests whether all servers have been queried since a given
	 * time and none of them knows a leader for the selected data set
	 */
	void answered(StatusReply reply, boolean serves, boolean local, LongPredicate isLeaderlessSince, long now);

}
