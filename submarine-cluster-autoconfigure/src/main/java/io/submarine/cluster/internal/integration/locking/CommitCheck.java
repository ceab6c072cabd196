package io.submarine.cluster.internal.integration.locking;

import java.util.LinkedHashSet;
import java.util.Set;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.lock.SettlingLock;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.caller.TransactionObserver;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;

/**
 * Prevents a transaction from committing if a lock that protects it has been lost. If a
 * lock is in doubt, the commit waits until the lock is confirmed or lost. A transaction
 * is protected by the {@link ThreadLocks} that surround it, and by the locks that are
 * acquired or closed in it. Requires spring-tx on the classpath.
 */
final class CommitCheck implements TransactionObserver {

	private static final boolean JDBC = AcquiredLocks.isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

	@Override
	public void begun(@Nullable Frame frame) {
		if (frame != null) {
			// Another thread can close a lost lock before the commit, so remember it now.
			ThreadLocks.all().forEach((lock) -> protect(frame, lock));
		}
	}

	@Override
	public void committing(PlatformTransactionManager manager, TransactionStatus transaction, @Nullable Frame frame) {
		if (frame == null) {
			ThreadLocks.all().forEach(CommitCheck::check);
		}
		else if (AcquiredLocks.JPA && frame.joined(CommitCheck.class) != null) {
			PersistenceContexts.flush(manager, transaction);
		}
	}

	/** Makes the commit of a transaction depend on a lock. */
	static void protect(Frame frame, ClusterLock lock) {
		frame.join(CommitCheck.class, ProtectingLocks::new).locks.add(lock);
	}

	private static void check(ClusterLock lock) {
		limitDoubt(lock);
		if (!ThreadLocks.awaitSettled(lock)) {
			throw notCommitted(lock);
		}
	}

	/** Must precede every wait of a transaction for the confirmation of a lock. */
	static void limitDoubt(ClusterLock lock) {
		if (JDBC && lock instanceof SettlingLock settling) {
			PooledTransaction.limitDoubt(settling);
		}
	}

	static NotAppliedException notCommitted(ClusterLock lock) {
		return new NotAppliedException(Reason.LEASE_NOT_FOUND,
				("The transaction was not committed because %s has been lost. Another caller may now hold the lock. "
						+ "If earlier work of this thread has stored the lock for another purpose, call "
						+ "ClusterLock.detach() after acquiring it.")
					.formatted(lock),
				null);
	}

	private static final class ProtectingLocks implements Frame.Participant {

		private final Set<ClusterLock> locks = new LinkedHashSet<>();

		@Override
		public Frame.Phase phase() {
			return Frame.Phase.RELEASE;
		}

		@Override
		public void beforeCommit() {
			this.locks.forEach(CommitCheck::check);
		}

		@Override
		public void completed(Frame.Outcome outcome) {
		}

	}

}
