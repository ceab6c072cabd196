package io.submarine.cluster;

/**
 * Identifies one write. A write that is repeated with the same id is applied at most once
 * and has the result of the first attempt.
 *
 * @param session the session of the client
 * @param number the number of the write within the session, from 1
 */
public record RequestId(long session, long number) {

	@Override
	public String toString() {
		return this.session + "/" + this.number;
	}

}
