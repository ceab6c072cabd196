package io.submarine.cluster.internal.integration.web;

import java.util.Objects;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;

import org.springframework.web.ErrorResponse;

/**
 * Recognizes and logs the failures that are caused by an unavailable cluster. A write
 * whose outcome is unknown is not among them, because status 503 invites a retry.
 */
final class Outages {

	static final String TEXT = "The service is temporarily unavailable. Please try again.";

	static final String RETRY_AFTER_SECONDS = "1";

	/** Protects against circular causes. */
	private static final int MAX_CAUSES = 32;

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(Outages.class));

	/**
	 * Returns whether the failure of a request is caused by an outage, and logs it in
	 * that case.
	 */
	boolean report(Throwable failure) {
		// An ErrorResponse means that the application has already chosen a status.
		boolean outage = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
			.limit(MAX_CAUSES)
			.filter((cause) -> cause instanceof ErrorResponse || cause instanceof ClusterException)
			.limit(1)
			.anyMatch(Outages::isOutage);
		if (outage) {
			// The message of the exception can contain a key from the request.
			this.log.warn("Requests that need the cluster receive status 503, because the cluster is "
					+ "unavailable. The health endpoint reports the cause.");
		}
		return outage;
	}

	private static boolean isOutage(Throwable call) {
		if (call instanceof NotAppliedException write) {
			return write.reason() == Reason.NO_QUORUM || write.reason() == Reason.SERVER_UNAVAILABLE;
		}
		// Any other cause is an interrupt or a value that cannot be deserialized.
		return call instanceof ReadFailedException
				&& (call.getCause() == null || call.getCause() instanceof LinkException);
	}

}
