package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Caches the results of a client's commands by request number until the client
 * acknowledges them. The cached results are used to detect retries and to repeat the
 * original reply. This record is immutable.
 *
 * @param acknowledgedBelow the lowest request number that has not been acknowledged
 * @param results the cached results by request number
 * @param bytes the total encoded size of the cached results
 */
record Session(long acknowledgedBelow, TreePMap<Long, Reply> results, long bytes) {

	static final Session NEW = new Session(1, TreePMap.empty(), 0);

	int size() {
		return this.results.size();
	}

	@Nullable Reply reply(long number) {
		return this.results.get(number);
	}

	/**
	 * Returns a session without the results whose request number is less than the given
	 * number. Returns this session if those results have already been acknowledged.
	 */
	Session acknowledge(long below) {
		if (below <= this.acknowledgedBelow) {
			return this;
		}
		long left = this.bytes;
		for (Reply reply : this.results.headMap(below).values()) {
			left -= reply.getSerializedSize();
		}
		return new Session(below, this.results.tailMap(below), left);
	}

	/**
	 * Returns a session that also caches the given reply. The request number must not
	 * have a cached result yet.
	 */
	Session remember(long number, Reply reply) {
		return new Session(this.acknowledgedBelow, this.results.plus(number, reply),
				this.bytes + reply.getSerializedSize());
	}

}
