package io.submarine.cluster.internal.support.caller;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;

/**
 * Observes each new transaction of the blocking transaction manager beans, on the
 * transaction's thread. A transaction has no frame if its manager supports no
 * synchronizations and has no database, as with Kafka and JMS. Requires spring-tx on the
 * classpath.
 */
public interface TransactionObserver {

	/** Runs before the application's code in the transaction, and must not throw. */
	void begun(@Nullable Frame frame);

	/**
	 * Runs after the application's synchronizations and listeners, and before the
	 * {@code beforeCommit} methods of the frame's participants. An exception causes a
	 * rollback, unless it is a {@code TransactionException}.
	 */
	void committing(PlatformTransactionManager manager, TransactionStatus transaction, @Nullable Frame frame);

}
