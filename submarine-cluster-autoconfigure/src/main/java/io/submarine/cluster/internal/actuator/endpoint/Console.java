package io.submarine.cluster.internal.actuator.endpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

/**
 * Serves the static files, settings and CSRF token of the web console. All of these
 * resources use the path of the {@code cluster} endpoint and are selected by a query
 * parameter. As a result, the page can load them under any context path, path mapping or
 * proxy, and the endpoint's access rules also apply to them.
 */
final class Console {

	static final String PAGE = "console.html";

	private static final Map<String, String> FILES = Map.of(PAGE, "text/html", "console.js", "text/javascript",
			"console.css", "text/css", "icon.svg", "image/svg+xml");

	private final ClusterEndpoint endpoint;

	private final boolean writable;

	private final Supplier<Object> csrfToken;

	Console(ClusterEndpoint endpoint, boolean writable, Supplier<Object> csrfToken) {
		this.endpoint = endpoint;
		this.writable = writable;
		this.csrfToken = csrfToken;
	}

	WebEndpointResponse<Object> get(String name) {
		return switch (name) {
			case "settings" -> new WebEndpointResponse<>(
					new Settings(this.endpoint.clusterNames(), this.writable, this.endpoint.showEntries().name()));
			// The token is requested separately from the settings because generating a
			// token may create an HTTP session.
			case "csrf" -> new WebEndpointResponse<>(this.writable ? this.csrfToken.get() : CsrfTokens.NONE,
					MimeTypeUtils.APPLICATION_JSON);
			default -> file(name);
		};
	}

	private static WebEndpointResponse<Object> file(String name) {
		String type = FILES.get(name);
		if (type == null) {
			return ClusterEndpointWebExtension
				.problem(new EndpointProblemException(404, "The console has no file named '%s'.".formatted(name)));
		}
		try {
			return new WebEndpointResponse<>(new ClassPathResource(name, Console.class).getContentAsByteArray(),
					MimeType.valueOf(type + ";charset=UTF-8"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	record Settings(List<String> clusters, boolean writable, String showEntries) implements OperationResponseBody {

	}

}
