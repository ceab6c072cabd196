package io.submarine.sample.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;

/**
 * The form that asks for the token. It embeds the style sheet of the other pages, because
 * a browser cannot load any file before it has logged in.
 */
final class LoginPage {

	/**
	 * Allowing inline styles is safe, because the page contains nothing from the request.
	 */
	private static final String POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; "
			+ "form-action 'self'; frame-ancestors 'none'";

	private final ClassPathResource template = new ClassPathResource("login.html", LoginPage.class);

	private final ClassPathResource styles = new ClassPathResource("static/css/base.css");

	/**
	 * Responds with the form. If the query contains the parameter of a {@link Refusal},
	 * the form explains that refusal.
	 */
	void send(HttpServletRequest request, HttpServletResponse response) throws IOException {
		List<String> query = List.of(Objects.toString(request.getQueryString(), "").split("&"));
		String problem = Stream.of(Refusal.values())
			.filter((refusal) -> query.contains(refusal.parameter()))
			.map((refusal) -> refusal.message)
			.findFirst()
			.orElse("");
		String page = this.template.getContentAsString(StandardCharsets.UTF_8)
			.replace("/* base.css */", this.styles.getContentAsString(StandardCharsets.UTF_8))
			.replace("<!-- problem -->", problem);
		response.setStatus(HttpStatus.UNAUTHORIZED.value());
		response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
		response.setHeader("Content-Security-Policy", POLICY);
		response.setContentType(MediaType.TEXT_HTML_VALUE);
		response.getOutputStream().write(page.getBytes(StandardCharsets.UTF_8));
	}

	/** The reasons for which a token has not logged the user in. */
	enum Refusal {

		INVALID("That token is not valid. Check that you have copied all of it, and that it belongs to this cluster."),

		UNCHECKED("That token could not be checked because the cluster is unavailable. "
				+ "Try again later, or enter the token from this server's log.");

		private final String message;

		Refusal(String message) {
			this.message = message;
		}

		/** Returns the query parameter that carries the reason across a redirect. */
		String parameter() {
			return "login=" + name().toLowerCase(Locale.ROOT);
		}

	}

}
