package io.submarine.cluster.bridge.session;

import java.util.Locale;
import java.util.Map;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the cluster fails to read, save or delete an HTTP session. The cause is
 * always a {@link ClusterException}. A change may have been applied only if the cause is
 * an {@link OutcomeUnknownException}. This exception never means that the session does
 * not exist.
 * <p>
 * The library responds to this exception with status 503, so your exception handlers
 * should rethrow it.
 */
public final class SessionUnavailableException extends RuntimeException {

	static final String TEXT = "Sessions are temporarily unavailable. Please try again.";

	static final Map<String, String> HEADERS = Map.of("Retry-After", "1", "Cache-Control", "no-store", "Content-Type",
			"text/plain");

	private static final long serialVersionUID = 1L;

	SessionUnavailableException(ClusterException cause) {
		super(TEXT, cause);
	}

	/**
	 * Returns whether the 503 response keeps a header. Without the CORS headers, a script
	 * from another origin could not read the status.
	 */
	static boolean keepsHeader(String name) {
		return name.toLowerCase(Locale.ROOT).startsWith("access-control-");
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
