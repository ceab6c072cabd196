package io.submarine.cluster.internal.client;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Stores the results that arrived after a write's outcome was reported as unknown, so
 * that a resubmission can return them. They are kept outside the {@link Window}, because
 * an open request number forces the cluster to store all later results. Most callers
 * never resubmit, so the oldest results are discarded when a limit is reached.
 * <p>
 * Guarded by the monitor of the {@link WriteQueue}.
 */
final class LateResults {

	private final Map<RequestId, Result> results = new LinkedHashMap<>();

	private final int maxCount;

	private final long maxBytes;

	private long bytes;

	LateResults(int maxCount, long maxBytes) {
		this.maxCount = maxCount;
		this.maxBytes = maxBytes;
	}

	void add(RequestId id, String what, Reply reply) {
		if (!isOutcome(reply) || this.results.putIfAbsent(id, new Result(what, reply)) != null) {
			return;
		}
		this.bytes += reply.getSerializedSize();
		Iterator<Result> oldest = this.results.values().iterator();
		while (this.results.size() > this.maxCount || (this.bytes > this.maxBytes && this.results.size() > 1)) {
			this.bytes -= oldest.next().reply().getSerializedSize();
			oldest.remove();
		}
	}

	/**
	 * Returns whether a reply applies to the write, and not only to one of its attempts.
	 */
	private static boolean isOutcome(Reply reply) {
		return switch (reply.getFailure().getCode()) {
			case SESSION_NOT_FOUND, RESULT_FORGOTTEN, WINDOW_FULL -> false;
			default -> true;
		};
	}

	@Nullable Result get(RequestId id) {
		return this.results.get(id);
	}

	record Result(String what, Reply reply) {
	}

}
