package io.submarine.sample.access;

import java.io.IOException;
import java.security.Principal;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseCookie;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.util.WebUtils;

/**
 * Requires a token in the query, in the {@code Authorization} header or in a cookie. A
 * link with a token sets that cookie.
 * <p>
 * Every write needs the token, because notes, runs and the hashes of tokens are ordinary
 * entries and events, so that many different writes can make an interpreter run code.
 */
final class TokenFilter extends OncePerRequestFilter {

	private static final String COOKIE = "workbench-token";

	private static final Set<String> READS = Set.of("GET", "HEAD");

	private static final Pattern HEALTH = Pattern.compile("/actuator/health(/[A-Za-z/-]*)?");

	private static final Pattern OPEN_ON_LOOPBACK = Pattern
		.compile("/api/.*|/interpreter|/actuator(/info|/prometheus|/cluster|/cluster/.*)?");

	private static final Pattern QUERY = Pattern.compile("(?:^|&)token=([^&]*)");

	private static final Pattern HEADER = Pattern.compile("(?i)^Bearer +(.*)");

	private final Tokens tokens;

	private final boolean loopback;

	private final HandlerExceptionResolver problems;

	TokenFilter(Tokens tokens, boolean loopback, HandlerExceptionResolver problems) {
		this.tokens = tokens;
		this.loopback = loopback;
		this.problems = problems;
	}

	@Override
	protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		// Looking up a request parameter would consume the body as form data.
		String linked = find(QUERY, request.getQueryString());
		if (linked.isEmpty() && isOpen(request)) {
			chain.doFilter(request, response);
			return;
		}
		Optional<String> token;
		try {
			token = validToken(request, linked);
		}
		catch (ClusterException ex) {
			if (isNavigation(request)) {
				// The user can still enter this server's own token.
				refuse(request, response);
			}
			else {
				this.problems.resolveException(request, response, null, ex);
			}
			return;
		}
		if (token.isEmpty()) {
			refuse(request, response);
			return;
		}
		if (token.get().equals(linked)) {
			response.addHeader(HttpHeaders.SET_COOKIE,
					ResponseCookie.from(COOKIE, token.get())
						.path("/")
						.httpOnly(true)
						.secure(request.isSecure())
						.sameSite("Lax")
						.build()
						.toString());
		}
		if (!linked.isEmpty() && isNavigation(request)) {
			// Removes the token from the address bar, from which users copy links.
			String rest = QUERY.matcher(request.getQueryString()).replaceAll("").replaceFirst("^&", "");
			response
				.sendRedirect(request.getRequestURI().replaceFirst("^/+", "/") + (rest.isEmpty() ? "" : "?" + rest));
			return;
		}
		chain.doFilter(new LoggedIn(request, new TokenUser(token.get())), response);
	}

	/**
	 * Matches the path as it was sent, because Spring MVC also selects the handler
	 * without resolving {@code ..} segments.
	 */
	private boolean isOpen(HttpServletRequest request) {
		String path = request.getRequestURI();
		return READS.contains(request.getMethod())
				&& (HEALTH.matcher(path).matches() || (this.loopback && OPEN_ON_LOOPBACK.matcher(path).matches()));
	}

	private Optional<String> validToken(HttpServletRequest request, String linked) {
		Cookie cookie = WebUtils.getCookie(request, COOKIE);
		return Stream
			.of(linked, find(HEADER, request.getHeader(HttpHeaders.AUTHORIZATION)),
					(cookie != null) ? cookie.getValue() : "")
			.filter((token) -> !token.isEmpty())
			.filter(this.tokens::accepts)
			.findFirst();
	}

	private void refuse(HttpServletRequest request, HttpServletResponse response) throws IOException {
		response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
		if (isNavigation(request)) {
			response.setStatus(HttpStatus.UNAUTHORIZED.value());
			response.setContentType(MediaType.TEXT_HTML_VALUE);
			response.getOutputStream()
				.write(new ClassPathResource("login.html", TokenFilter.class).getContentAsByteArray());
			return;
		}
		this.problems.resolveException(request, response, null,
				new ResponseStatusException(HttpStatus.UNAUTHORIZED,
						"The request was rejected because it has no valid token. Send the header "
								+ "'Authorization: Bearer <token>'. The token is in the links that "
								+ "'sample-app/cluster status' prints, in sample.token, or in the server's log."));
	}

	private static boolean isNavigation(HttpServletRequest request) {
		String accept = request.getHeader(HttpHeaders.ACCEPT);
		return request.getMethod().equals("GET") && accept != null && accept.startsWith(MediaType.TEXT_HTML_VALUE);
	}

	private static String find(Pattern pattern, @Nullable String text) {
		Matcher matcher = pattern.matcher((text != null) ? text : "");
		return matcher.find() ? matcher.group(1) : "";
	}

	private static final class LoggedIn extends HttpServletRequestWrapper {

		private final TokenUser user;

		LoggedIn(HttpServletRequest request, TokenUser user) {
			super(request);
			this.user = user;
		}

		@Override
		public Principal getUserPrincipal() {
			return this.user;
		}

	}

}
