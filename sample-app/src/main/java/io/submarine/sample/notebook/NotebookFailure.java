package io.submarine.sample.notebook;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.sample.note.PartlyAppliedException;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.ConflictException;
import io.submarine.sample.web.NotFoundException;
import io.submarine.sample.web.TooLargeException;
import io.submarine.sample.web.UnavailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts an exception to the data of an {@code ERROR} message for a browser. Like a
 * problem detail of the REST API, the data includes the {@code outcome} and the details
 * of any conflict. The field {@code outage} tells the page that it can repeat the request
 * unchanged.
 */
final class NotebookFailure {

	private static final Logger log = LoggerFactory.getLogger(NotebookFailure.class);

	private static final Set<Reason> OUTAGES = Set.of(Reason.NO_QUORUM, Reason.SERVER_UNAVAILABLE, Reason.QUEUE_FULL,
			Reason.INTERRUPTED);

	private NotebookFailure() {
	}

	static Map<String, Object> data(RuntimeException ex) {
		if (!isForeseen(ex)) {
			log.error("A WebSocket request from a browser failed unexpectedly", ex);
		}
		boolean unknown = ex instanceof OutcomeUnknownException || ex instanceof PartlyAppliedException
				|| !isForeseen(ex);
		Map<String, Object> data = new LinkedHashMap<>();
		data.put("message", message(ex));
		data.put("outcome", unknown ? "UNKNOWN" : "NOT_APPLIED");
		if (isOutage(ex)) {
			data.put("outage", true);
			data.put("detail", String.valueOf(ex.getMessage()));
		}
		if (ex instanceof ConflictException conflict) {
			data.putAll(conflict.details());
		}
		if (ex instanceof NotFoundException) {
			data.put("missing", true);
		}
		return data;
	}

	/**
	 * Replaces the library's messages about an outage, because they are written for
	 * operators, and speak of transactions and request IDs.
	 */
	private static String message(Throwable ex) {
		return switch (ex) {
			case PartlyAppliedException partly -> "%s %s".formatted(partly.getMessage(), message(partly.reason()));
			case OutcomeUnknownException _ -> "The cluster has not confirmed the change, so it may or may not have "
					+ "been made. Check the result before you try again.";
			case LockTimeoutException _ -> "Someone else is changing a folder. Try again in a moment.";
			case ClusterException _ when isOutage(ex) -> "The cluster is not responding. Try again in a moment.";
			default -> isForeseen(ex) ? String.valueOf(ex.getMessage())
					: "The request failed unexpectedly. See the server log for details.";
		};
	}

	/** Returns whether the same request can succeed once the cluster has recovered. */
	private static boolean isOutage(Throwable ex) {
		return ex instanceof OutcomeUnknownException || ex instanceof ReadFailedException
				|| ex instanceof UnavailableException
				|| (ex instanceof NotAppliedException refused && OUTAGES.contains(refused.reason()));
	}

	private static boolean isForeseen(Throwable ex) {
		return ex instanceof ClusterException || ex instanceof BadRequestException || ex instanceof ConflictException
				|| ex instanceof NotFoundException || ex instanceof UnavailableException
				|| ex instanceof TooLargeException || ex instanceof PartlyAppliedException;
	}

}
