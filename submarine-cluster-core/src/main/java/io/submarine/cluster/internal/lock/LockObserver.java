package io.submarine.cluster.internal.lock;

import io.submarine.cluster.lock.LeaderElection;

/**
 * Callback interface for recording lock and election metrics. Implementations must not
 * block.
 */
public interface LockObserver {

	void waited(Outcome outcome, long nanos);

	void electionAdded(String name, LeaderElection election);

	/** The outcome of an attempt to acquire a lock. */
	enum Outcome {

		ACQUIRED, TAKEN, FAILED

	}

}
