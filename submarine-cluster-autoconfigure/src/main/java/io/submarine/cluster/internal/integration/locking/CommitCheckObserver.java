package io.submarine.cluster.internal.integration.locking;

import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.caller.TransactionObserver;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.SimpleTransactionStatus;

/** Passes the transactions of all managers to {@link CommitCheck}. */
final class CommitCheckObserver implements TransactionObserver {

	@Override
	@SuppressWarnings("NullAway") // The beginning does not use the manager.
	public void begun(@Nullable Frame frame) {
		new CommitCheck(null).afterBegin(new SimpleTransactionStatus(), null);
	}

	@Override
	public void committing(PlatformTransactionManager manager, TransactionStatus transaction, @Nullable Frame frame) {
		new CommitCheck(manager).beforeCommit(transaction);
	}

}
