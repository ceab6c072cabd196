package io.submarine.sample.web;

import java.io.IOException;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerExceptionResolver;

/**
 * Protects against cross-site request forgery and DNS rebinding by rejecting requests,
 * including WebSocket handshakes, that come from pages of other sites. Such requests are
 * dangerous because the browser sends them from inside the user's network and with the
 * user's saved credentials.
 * <p>
 * The filter checks the {@code Host} and {@code Origin} headers. A request without an
 * {@code Origin} header passes the origin check. Browsers omit that header only for
 * requests that change nothing and whose response other origins cannot read, and other
 * HTTP clients do not send it.
 */
@Component
@Order(2)
class ForeignPageFilter extends OncePerRequestFilter {

	private static final Logger log = LoggerFactory.getLogger(ForeignPageFilter.class);

	private final PageAddresses pages;

	/**
	 * Whether to skip the host name check, which is the case with the {@code secured}
	 * profile. Browsers save credentials per host name, so a request to an attacker's
	 * host name carries no credentials and fails authentication.
	 */
	private final boolean anyHost;

	private final HandlerExceptionResolver problems;

	ForeignPageFilter(PageAddresses pages, Environment environment,
			@Qualifier("handlerExceptionResolver") HandlerExceptionResolver problems) {
		this.pages = pages;
		this.anyHost = environment.matchesProfiles("secured");
		this.problems = problems;
	}

	@Override
	protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		String problem = problem(request);
		if (problem == null) {
			chain.doFilter(request, response);
		}
		else {
			log.info("Rejected a request: {}", problem);
			this.problems.resolveException(request, response, null,
					new ResponseStatusException(HttpStatus.FORBIDDEN, problem));
		}
	}

	private @Nullable String problem(HttpServletRequest request) {
		String host = request.getServerName();
		int port = request.getServerPort();
		if (!this.anyHost && !this.pages.isOwnHost(host)) {
			return ("The host name '%s' is not a known name of this server and may belong to an attacker. "
					+ "Use the server's IP address instead, for example http://127.0.0.1:%s. If the host name "
					+ "is yours, start the server with --sample.allowed-origins=http://%1$s")
				.formatted(host, port);
		}
		String origin = request.getHeader(HttpHeaders.ORIGIN);
		if (origin != null && !this.pages.isOwnPage(origin, host, port)) {
			return ("Requests from pages with the origin '%s' are not allowed. If you trust this origin, "
					+ "start the server with --sample.allowed-origins=%1$s")
				.formatted(origin);
		}
		return null;
	}

}
