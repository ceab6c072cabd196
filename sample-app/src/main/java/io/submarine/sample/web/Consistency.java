package io.submarine.sample.web;

import io.submarine.cluster.metadata.ReadOptions;

/**
 * The read consistency that a caller can request with the {@code consistency} parameter.
 */
public enum Consistency {

	/**
	 * The read reflects every write that was acknowledged before the read started. This
	 * requires a quorum.
	 */
	LINEARIZABLE,

	/**
	 * The read returns the data that this server has applied so far. This works without a
	 * quorum, but the data may be stale.
	 */
	LOCAL;

	/**
	 * Converts this consistency level to the library's read options.
	 * @return the options to pass to a read operation
	 */
	public ReadOptions[] options() {
		return (this == LOCAL) ? new ReadOptions[] { ReadOptions.local() } : new ReadOptions[0];
	}

}
