package io.submarine.cluster.internal.support.caller;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A synchronization that knows whether its transaction has committed.
 */
public interface CommitMarker extends TransactionSynchronization {

	/** Returns whether the thread's transaction is known to have committed. */
	static boolean hasCommitted() {
		return TransactionSynchronizationManager.getSynchronizations()
			.stream()
			.anyMatch((each) -> each instanceof CommitMarker marker && marker.isCommitted());
	}

	boolean isCommitted();

}
