package io.submarine.cluster;

/**
 * The unique ID of a write request, which the cluster uses to detect duplicates. If a
 * write is retried with the same ID, it is applied at most once and returns the result of
 * the first attempt.
 *
 * @param session the ID of the session of the instance that sent the write
 * @param number the request number of the write within the session, starting at 1
 */
public record RequestId(long session, long number) {

	@Override
	public String toString() {
		return this.session + "/" + this.number;
	}

}
