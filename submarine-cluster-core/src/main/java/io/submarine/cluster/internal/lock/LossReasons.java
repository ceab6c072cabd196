package io.submarine.cluster.internal.lock;

/** The reasons that messages give for the loss of a lock. */
final class LossReasons {

	static final String STOPPED = "this instance has stopped using the cluster";

	static final String ENDED = "the lease for this instance's locks has expired or was revoked";

	static final String TICKET_DELETED = "one of this instance's lock entries was deleted from the cluster, or the lease for its "
			+ "locks has expired or was revoked";

	static final String REPLACED = "the cluster's data was replaced";

	static final String STEP_FAILED = "an unexpected error interrupted the processing of this instance's locks";

	private LossReasons() {
	}

}
