package io.submarine.cluster.internal.database;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Lowers the lease and the lock time in the cluster row after the process that raised
 * them is gone. Otherwise, one run with a long timeout would delay the next takeover,
 * even months later.
 * <p>
 * The leader resets the {@link RecentRenewals}, and waits for the lease in the row. Every
 * database lease that is still held then comes from a renewal since that reset, and the
 * compare-and-set proves that the leader knows all those renewals. Locks can outlast the
 * database lease of the server that granted them, so the lock time also stays high enough
 * for every lock lease in the replicated state. Only the polling thread may use this
 * class.
 */
final class WaitingTimes {

	private final RegistryPoller poller;

	private final Clock clock;

	private @Nullable Reset reset;

	WaitingTimes(RegistryPoller poller, Clock clock) {
		this.poller = poller;
		this.clock = clock;
	}

	/**
	 * Takes the next step if the row makes a takeover wait longer than this server needs.
	 * @param leader supplies the state of this server, or {@code null} if it is no longer
	 * the leader
	 */
	void lowerIfUnused(ClusterRow row, Supplier<DatabaseHost.@Nullable Snapshot> leader) {
		long ownLease = this.poller.settings().lease().toMillis();
		long ownLock = this.poller.settings().lockTime().toMillis();
		if ((row.leaseMillis() <= ownLease && row.lockMillis() <= ownLock) || row.idleMillis() > 0
				|| row.releasedAt().exists()) {
			return;
		}
		Reset last = this.reset;
		long lease = Math.max(ownLease, row.recent().leaseMillis());
		long lock = Math.max(ownLock, row.recent().lockMillis());
		boolean needed = lease >= row.leaseMillis() && lock >= row.lockMillis();
		if (needed || last == null || last.id != row.recent().id()) {
			replace(row, row.leaseMillis(), row.lockMillis());
			return;
		}
		if (this.clock.nanoTime() - last.nanos < TimeUnit.MILLISECONDS.toNanos(row.leaseMillis())) {
			return;
		}
		DatabaseHost.Snapshot current = leader.get();
		if (current == null || current.position().dataSet() != row.dataSet()) {
			return;
		}
		long trusted = LockTrust.of(Duration.ofMillis(current.state().longestInternalLeaseMillis())).toMillis();
		lock = Math.max(lock, Math.min(trusted, row.lockMillis()));
		if (lease < row.leaseMillis() || lock < row.lockMillis()) {
			replace(row, lease, lock);
		}
	}

	private void replace(ClusterRow row, long leaseMillis, long lockMillis) {
		ClusterRow next = row.withWaitingTimes(this.poller.random.nextLong(), leaseMillis, lockMillis);
		if (this.poller.registry.replaceCluster(row.version(), next)) {
			this.reset = new Reset(next.recent().id(), this.clock.nanoTime());
		}
	}

	/**
	 * A reset by this process, with a time at which the database had already executed it.
	 */
	private record Reset(long id, long nanos) {
	}

}
