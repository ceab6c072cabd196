package io.submarine.cluster.internal.integration.session;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.submarine.cluster.session.SessionUnavailableException;
import org.jspecify.annotations.Nullable;

/**
 * The response with status 503 that the servlet filter and the WebFlux filter send for a
 * {@link SessionUnavailableException}.
 */
final class UnavailableResponse {

	static final String TEXT = "Sessions are temporarily unavailable. Please try again.";

	static final Map<String, String> HEADERS = Map.of("Retry-After", "1", "Cache-Control", "no-store", "Content-Type",
			"text/plain");

	private UnavailableResponse() {
	}

	/**
	 * Returns whether the 503 response keeps a header. Without the CORS headers, a script
	 * from another origin could not read the status.
	 */
	static boolean keepsHeader(String name) {
		return name.toLowerCase(Locale.ROOT).startsWith("access-control-");
	}

	/** Searches an exception and its causes. */
	static @Nullable SessionUnavailableException findCause(Throwable failure) {
		// The limit protects against circular causes.
		return (SessionUnavailableException) Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
			.limit(32)
			.filter(SessionUnavailableException.class::isInstance)
			.findFirst()
			.orElse(null);
	}

}
