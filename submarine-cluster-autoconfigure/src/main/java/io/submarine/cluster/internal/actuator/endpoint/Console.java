package io.submarine.cluster.internal.actuator.endpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

/**
 * Serves the static files, settings and CSRF token of the web console. These resources
 * use the path of the {@code cluster} endpoint and are selected by a query parameter. As
 * a result, the page can load them under any context path, path mapping or proxy, and the
 * endpoint's access rules also apply to them. The JavaScript modules lie below that path,
 * at {@code console/<name>.js}, because a relative import cannot consist of a query.
 */
record Console(ClusterEndpoint endpoint, boolean writable, Supplier<Object> csrfToken) {

	static final String PAGE = "console.html";

	private static final Map<String, String> FILES = Map.of(PAGE, "text/html", "console.js", "text/javascript",
			"console.css", "text/css", "icon.svg", "image/svg+xml");

	private static final Pattern MODULE = Pattern.compile("[a-z-]{1,64}\\.js");

	WebEndpointResponse<Object> get(String name) {
		return switch (name) {
			case "settings" -> new WebEndpointResponse<>(
					new Settings(this.endpoint.clusterNames(), this.writable, this.endpoint.showEntries().name()));
			// The token is requested separately from the settings because generating a
			// token may create an HTTP session.
			case "csrf" -> new WebEndpointResponse<>(this.writable ? this.csrfToken.get() : CsrfTokens.NONE,
					MimeTypeUtils.APPLICATION_JSON);
			default -> file(name, FILES.get(name));
		};
	}

	static boolean isModule(String directory, String name) {
		return directory.equals("console") && MODULE.matcher(name).matches();
	}

	static WebEndpointResponse<Object> module(String name) {
		return file("modules/" + name, "text/javascript");
	}

	private static WebEndpointResponse<Object> file(String name, @Nullable String type) {
		ClassPathResource file = new ClassPathResource(name, Console.class);
		if (type == null || !file.exists()) {
			return ClusterEndpointWebExtension
				.problem(new EndpointProblemException(404, "The console has no file named '%.100s'.".formatted(name)));
		}
		try {
			return new WebEndpointResponse<>(file.getContentAsByteArray(), MimeType.valueOf(type + ";charset=UTF-8"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	record Settings(List<String> clusters, boolean writable, String showEntries) implements OperationResponseBody {

	}

}
