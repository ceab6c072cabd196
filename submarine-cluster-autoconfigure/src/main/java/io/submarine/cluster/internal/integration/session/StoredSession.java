package io.submarine.cluster.internal.integration.session;

/**
 * A session as it was read from or written to the cluster.
 *
 * @param record the contents of the entry
 * @param version the version of the entry, or 0 if the session has not been stored yet
 * @param stale whether the session comes from a local read, because there was no quorum
 */
record StoredSession(SessionRecord record, long version, boolean stale) {

	boolean isNew() {
		return this.version == 0;
	}

}
