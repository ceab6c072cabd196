package io.submarine.cluster.internal.integration.shedlock;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.internal.integration.locking.AcquiredLocks;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;

/**
 * A ShedLock provider that holds a cluster lock while a task runs.
 * <p>
 * The lock is not released when {@code lockAtMostFor} elapses, because the cluster
 * already releases the locks of an instance that terminates. If a task runs longer than
 * {@code lockAtMostFor}, a warning is logged. The time at which {@code lockAtLeastFor}
 * expires is stored before the task starts, in a key-value entry named after the lock, so
 * that the minimum lock time is honored even after a crash.
 */
class ClusterLockProvider implements ExtensibleLockProvider {

	private static final Logger logger = Loggers.get(ClusterLockProvider.class);

	/**
	 * How long the {@code lockAtLeastFor} entry is retained after that time has elapsed,
	 * so that instances whose clocks are behind still see the entry.
	 */
	private static final Duration CLOCK_MARGIN = Duration.ofHours(1);

	/**
	 * The upper limit for the delay of the {@code lockAtMostFor} warning. A much longer
	 * delay would overflow the timer's nanosecond value.
	 */
	private static final Duration MAX_DELAY = Duration.ofDays(36_500);

	private final ClusterLocks locks;

	private final ClusterMetadataOperations metadata;

	ClusterLockProvider(ClusterLocks locks, ClusterMetadataOperations metadata) {
		this.locks = locks;
		this.metadata = metadata;
	}

	@Override
	public Optional<SimpleLock> lock(LockConfiguration configuration) {
		ClusterLock lock = null;
		Optional<SimpleLock> locked = Optional.empty();
		try {
			lock = this.locks.tryAcquire(name(configuration), Duration.ZERO);
			if (lock != null && isDue(configuration)) {
				if (!configuration.getLockAtLeastFor().isZero()) {
					storeEnd(lock, configuration);
				}
				locked = Optional.of(new TaskLock(lock, configuration));
			}
			return locked;
		}
		catch (ClusterException ex) {
			throw new LockException("Task '%.400s' will not run because its lock could not be acquired. Cause: %s"
				.formatted(configuration.getName(), ex.getMessage()), ex);
		}
		finally {
			if (lock != null && locked.isEmpty()) {
				lock.close();
			}
		}
	}

	private static String name(LockConfiguration configuration) {
		return Keys.SHEDLOCK + URLEncoder.encode(configuration.getName(), StandardCharsets.UTF_8);
	}

	private boolean isDue(LockConfiguration configuration) {
		long end = this.metadata.get(name(configuration), Long.class).orElse(0L);
		return end <= ClockProvider.now().toEpochMilli();
	}

	private void storeEnd(ClusterLock lock, LockConfiguration configuration) {
		this.metadata.commit(Transaction.when(lock.key())
			.isPresent()
			.thenPut(name(configuration), configuration.getLockAtLeastUntil().toEpochMilli(),
					WriteOptions.expireAfter(configuration.getLockAtLeastFor().plus(CLOCK_MARGIN))));
	}

	private final class TaskLock extends AbstractSimpleLock {

		private final ClusterLock lock;

		private final Loop.Task warning;

		TaskLock(ClusterLock lock, LockConfiguration configuration) {
			super(configuration);
			this.lock = lock;
			this.warning = Scheduler.SYSTEM.schedule(() -> {
				if (lock.isHeld()) {
					logger
						.warn("Task '{}' has been running for longer than its lockAtMostFor of {}. The task keeps its "
								+ "lock, so no other instance runs it until the task returns or this instance terminates.",
								configuration.getName(), configuration.getLockAtMostFor());
				}
			}, Collections.min(List.of(configuration.getLockAtMostFor(), MAX_DELAY)), Runnable::run);
		}

		@Override
		protected void doUnlock() {
			this.warning.cancel();
			this.lock.close();
		}

		@Override
		protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
			// ShedLock cannot unlock after a failed extension, so only a final loss may
			// fail it.
			if (!AcquiredLocks.awaitHeld(this.lock)) {
				return Optional.empty();
			}
			try {
				storeEnd(this.lock, extended);
				this.warning.cancel();
				return Optional.of(new TaskLock(this.lock, extended));
			}
			catch (ConditionFailedException ex) {
				return Optional.empty();
			}
			catch (ClusterException ex) {
				throw new LockException("Lock '%.400s' might not have been extended. Cause: %s"
					.formatted(extended.getName(), ex.getMessage()), ex);
			}
		}

	}

}
