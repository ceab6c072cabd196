package io.submarine.cluster.internal.properties;

import java.net.URI;
import java.net.URISyntaxException;

import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Derives the paths at which the application is reached from Spring Boot's properties.
 * Like Spring Boot, it ignores the properties of the web stack that is not in use,
 * surrounding whitespace, and a missing leading slash. Each path is either empty, or
 * starts with a slash and does not end with one.
 */
public final class WebPaths {

	private final Environment environment;

	private final boolean reactive;

	public WebPaths(ApplicationContext context) {
		this.environment = context.getEnvironment();
		this.reactive = context instanceof ReactiveWebApplicationContext;
	}

	/** Returns the application's root path, encoded for use in a URI. */
	public String encodedRoot() {
		try {
			// WebFlux compares raw paths, so its base path can already contain escapes.
			return new URI(null, null, root(), null).getRawPath().replaceAll("%25(\\p{XDigit}{2})", "%$1");
		}
		catch (URISyntaxException ex) {
			throw new IllegalStateException("The application's root path is invalid: " + root(), ex);
		}
	}

	/**
	 * Returns the base path of the Actuator endpoints.
	 * @param separatePort whether the endpoints have their own port
	 */
	public String actuator(boolean separatePort) {
		String servlet = this.reactive ? "" : path("spring.mvc.servlet.path", "");
		return (separatePort ? path("management.server.base-path", "") : root() + servlet)
				+ path("management.endpoints.web.base-path", "/actuator");
	}

	private String root() {
		return path(this.reactive ? "spring.webflux.base-path" : "server.servlet.context-path", "");
	}

	private String path(String property, String otherwise) {
		String path = this.environment.getProperty(property, otherwise).strip();
		return StringUtils.trimTrailingCharacter(path.startsWith("/") ? path : "/" + path, '/');
	}

}
