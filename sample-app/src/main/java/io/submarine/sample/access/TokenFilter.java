package io.submarine.sample.access;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterException;
import io.submarine.sample.access.LoginPage.Refusal;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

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
 * Only the health endpoint is open. Loopback is no exception, because every user of the
 * machine can connect to it.
 */
final class TokenFilter extends OncePerRequestFilter {

	private static final String COOKIE = "workbench-token";

	private static final Set<String> READS = Set.of("GET", "HEAD");

	private static final Pattern HEALTH = Pattern.compile("/actuator/health(/[A-Za-z/-]*)?");

	private static final Pattern QUERY = Pattern.compile("(?:^|&)token=([^&]*)");

	private static final Pattern HEADER = Pattern.compile("(?i)^Bearer +(.*)");

	private static final Pattern SPACE = Pattern.compile("[\\h\\v]");

	private final Tokens tokens;

	private final HandlerExceptionResolver problems;

	private final LoginPage loginPage = new LoginPage();

	TokenFilter(Tokens tokens, HandlerExceptionResolver problems) {
		this.tokens = tokens;
		this.problems = problems;
	}

	@Override
	protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		String linked = linkedToken(request);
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
				askForToken(request, response, Refusal.UNCHECKED);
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
		if (isNavigation(request) && hasTokenParameter(request)) {
			redirectWithoutToken(request, response, "");
			return;
		}
		chain.doFilter(new LoggedIn(request, new TokenUser(token.get())), response);
	}

	/**
	 * Matches the path as it was sent, because Spring MVC also selects the handler
	 * without resolving {@code ..} segments.
	 */
	private static boolean isOpen(HttpServletRequest request) {
		return READS.contains(request.getMethod()) && HEALTH.matcher(request.getRequestURI()).matches();
	}

	/**
	 * Returns the token in the query, without the white space that users copy along with
	 * it. Looking up a request parameter would consume the body as form data.
	 */
	private static String linkedToken(HttpServletRequest request) {
		String encoded = find(QUERY, request.getQueryString());
		try {
			return SPACE.matcher(URLDecoder.decode(encoded, StandardCharsets.UTF_8)).replaceAll("");
		}
		catch (IllegalArgumentException ex) {
			// The text contains a stray '%', so it is refused like any other wrong token.
			return encoded;
		}
	}

	private static boolean hasTokenParameter(HttpServletRequest request) {
		return request.getQueryString() != null && QUERY.matcher(request.getQueryString()).find();
	}

	/**
	 * Removes the token from the address bar, from which users copy links. A refused
	 * token is removed too, because it may be almost right, or valid for another cluster.
	 */
	private static void redirectWithoutToken(HttpServletRequest request, HttpServletResponse response, String parameter)
			throws IOException {
		String query = Stream.concat(Stream.of(request.getQueryString().split("&")), Stream.of(parameter))
			.filter((part) -> !part.isEmpty() && !part.startsWith("token="))
			.collect(Collectors.joining("&"));
		response.sendRedirect(request.getRequestURI().replaceFirst("^/+", "/") + (query.isEmpty() ? "" : "?" + query));
	}

	private void askForToken(HttpServletRequest request, HttpServletResponse response, Refusal refusal)
			throws IOException {
		if (hasTokenParameter(request)) {
			redirectWithoutToken(request, response, refusal.parameter());
		}
		else {
			this.loginPage.send(request, response);
		}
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
		if (isNavigation(request)) {
			askForToken(request, response, Refusal.INVALID);
			return;
		}
		response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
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
