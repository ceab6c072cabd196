package io.submarine.cluster.ecosystem;

import org.springframework.transaction.annotation.Propagation;

/** The propagations of a transactional method, and a method without a transaction. */
enum Scope {

	PLAIN, REQUIRED, REQUIRES_NEW, NESTED, SUPPORTS, NOT_SUPPORTED, MANDATORY, NEVER;

	/** Returns whether the method starts a transaction if none exists. */
	boolean starts() {
		return this == REQUIRED || this == REQUIRES_NEW || this == NESTED;
	}

	/**
	 * Returns whether the method's failure marks an existing transaction as
	 * rollback-only.
	 */
	boolean joins() {
		return this == REQUIRED || this == SUPPORTS || this == MANDATORY;
	}

	/** Returns whether Spring runs the method instead of throwing an exception. */
	boolean isAllowed(boolean inTransaction) {
		return this != (inTransaction ? NEVER : MANDATORY);
	}

	int behavior() {
		return Propagation.valueOf(name()).value();
	}

}
