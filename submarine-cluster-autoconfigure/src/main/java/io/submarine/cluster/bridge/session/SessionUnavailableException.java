package io.submarine.cluster.bridge.session;

import io.submarine.cluster.ClusterException;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/**
 * Reports that the cluster has failed to read, save or delete a session. The dedicated type
 * lets the filters distinguish this failure from the application's own use of the cluster.
 */
final class SessionUnavailableException extends ResponseStatusException {

	static final String TEXT = "Sessions are temporarily unavailable. Please try again.";

	private static final long serialVersionUID = 1L;

	SessionUnavailableException(ClusterException cause) {
		super(HttpStatus.SERVICE_UNAVAILABLE, TEXT, cause);
	}

	@Override
	public HttpHeaders getHeaders() {
		HttpHeaders headers = new HttpHeaders();
		headers.set(HttpHeaders.RETRY_AFTER, "1");
		headers.setCacheControl("no-store");
		return headers;
	}

	/** Searches an exception and its causes. */
	static @Nullable SessionUnavailableException findIn(Throwable failure) {
		Throwable cause = failure;
		// The limit protects against circular causes.
		for (int depth = 0; cause != null && depth < 32; depth++) {
			if (cause instanceof SessionUnavailableException unavailable) {
				return unavailable;
			}
			cause = cause.getCause();
		}
		return null;
	}

}
