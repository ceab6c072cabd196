package io.submarine.sample.notebook;

import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;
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
 * of any conflict.
 */
final class NotebookFailure {

	private static final Logger log = LoggerFactory.getLogger(NotebookFailure.class);

	private NotebookFailure() {
	}

	static Map<String, Object> data(RuntimeException ex) {
		boolean foreseen = ex instanceof ClusterException || ex instanceof BadRequestException
				|| ex instanceof ConflictException || ex instanceof NotFoundException
				|| ex instanceof UnavailableException || ex instanceof TooLargeException;
		if (!foreseen) {
			log.error("A WebSocket request from a browser failed unexpectedly", ex);
		}
		Map<String, Object> data = new LinkedHashMap<>();
		data.put("message", foreseen ? String.valueOf(ex.getMessage())
				: "The request failed unexpectedly. See the server log for details.");
		data.put("outcome", (ex instanceof OutcomeUnknownException || !foreseen) ? "UNKNOWN" : "NOT_APPLIED");
		if (ex instanceof ConflictException conflict) {
			data.putAll(conflict.details());
		}
		if (ex instanceof NotFoundException) {
			data.put("missing", true);
		}
		return data;
	}

}
