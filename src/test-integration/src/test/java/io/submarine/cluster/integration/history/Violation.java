package io.submarine.cluster.integration.history;

/**
 * A result that a linearizable store cannot have given.
 *
 * @param rule which promise was broken
 * @param text what was seen
 */
record Violation(Rule rule, String text) {

	@Override
	public String toString() {
		return this.rule + ": " + this.text;
	}

	enum Rule {

		/** The last read does not contain an acknowledged write. */
		LOST_WRITE,

		/** One write got two versions. */
		DOUBLED_WRITE,

		/**
		 * Two values were seen at one version: replicas differ, or a write was undone.
		 */
		TWO_VALUES,

		/** A read returned an older version than one known before the read began. */
		STALE_READ,

		/** A write got an older version than one known before the write began. */
		WRITE_OUT_OF_ORDER,

		/** A read returned a value before its write began. */
		NEVER_WRITTEN,

		/** A write was applied after its call reported that it was not. */
		REFUSED_WRITE_DONE,

		/** A compare-and-set replaced another version than the expected one. */
		CONDITION_IGNORED,

		/** A compare-and-set failed although it found the expected version. */
		CONDITION_WAS_MET,

		/** No write explains a version: one was skipped, or a write was applied twice. */
		VERSION_OF_NO_WRITE,

		/** No read follows the last write, so the history proves nothing. */
		NO_LAST_READ

	}

}
