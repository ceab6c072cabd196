package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;

import io.submarine.cluster.session.ClusterSessionRepository;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpSession;
import org.springframework.session.Session;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.web.util.WebUtils;

/**
 * Keeps MockMvc tests working, whose mock session Spring Session's filter would hide.
 * Requests from a real server pass unchanged.
 * <p>
 * Tests that were written for the container's sessions pass a mock session from one
 * request to the next, whereas tests for another Spring Session store pass the cookie. A
 * request therefore uses whichever the test has provided, and its result offers both.
 */
final class MockSessionFilter implements Filter {

	private static final String USES_MOCK = MockSessionFilter.class.getName();

	/** The IDs of the stored sessions that correspond to mock sessions. */
	private final Map<HttpSession, String> storedIds = Collections.synchronizedMap(new WeakHashMap<>());

	private final ClusterSessionRepository repository;

	private final BeanFactory beans;

	MockSessionFilter(ClusterSessionRepository repository, BeanFactory beans) {
		this.repository = repository;
		this.beans = beans;
	}

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		MockHttpServletRequest mock = WebUtils.getNativeRequest(request, MockHttpServletRequest.class);
		if (mock == null) {
			chain.doFilter(request, response);
			return;
		}
		HttpServletRequest http = (HttpServletRequest) request;
		// An asynchronous dispatch keeps the choice of the initial dispatch.
		if (mock.getAttribute(USES_MOCK) == null) {
			mock.setAttribute(USES_MOCK, mock.getSession(false) != null && http.getRequestedSessionId() == null);
		}
		if (Boolean.TRUE.equals(mock.getAttribute(USES_MOCK))) {
			useMockSession(new MockSessionRequest(http, mock), (HttpServletResponse) response, chain);
		}
		else {
			chain.doFilter(request, response);
			copyToMock(http.getSession(false), mock);
		}
	}

	private void copyToMock(@Nullable HttpSession session, MockHttpServletRequest request) {
		if (session != null) {
			MockHttpSession copy = new MockHttpSession(request.getServletContext(), session.getId());
			copy.setMaxInactiveInterval(session.getMaxInactiveInterval());
			attributes(request.getSession(false)).forEach(copy::setAttribute);
			attributes(session).forEach(copy::setAttribute);
			request.setSession(copy);
			this.storedIds.put(copy, session.getId());
		}
	}

	private void useMockSession(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		HttpSession before = request.getSession(false);
		Map<String, Object> provided = attributes(before);
		chain.doFilter(request, response);
		HttpSession after = request.getSession(false);
		if (!Objects.equals(before, after)) {
			// After a logout, the session must no longer count toward maximumSessions.
			this.repository.deleteById(this.storedIds.remove(before));
		}
		// The objects that the test has provided do not have to be serializable.
		Map<String, Object> written = attributes(after);
		written.entrySet().removeAll(provided.entrySet());
		if (!written.isEmpty() && !this.storedIds.containsKey(after)) {
			Session session = this.repository.createSession();
			written.forEach(session::setAttribute);
			this.repository.save(session);
			this.storedIds.put(after, session.getId());
			idResolver().setSessionId(request, response, session.getId());
		}
	}

	/** Selects the resolver in the same way as Spring Session's configuration. */
	private HttpSessionIdResolver idResolver() {
		return findBean(HttpSessionIdResolver.class, "httpSessionIdResolver").orElseGet(() -> {
			CookieHttpSessionIdResolver cookies = new CookieHttpSessionIdResolver();
			findBean(CookieSerializer.class, "cookieSerializer").ifPresent(cookies::setCookieSerializer);
			return cookies;
		});
	}

	/** Like autowiring, uses the name to choose between several beans. */
	private <T> Optional<T> findBean(Class<T> type, String name) {
		T unique = this.beans.getBeanProvider(type).getIfUnique();
		boolean byName = unique == null && this.beans.containsBean(name) && this.beans.isTypeMatch(name, type);
		return Optional.ofNullable(byName ? this.beans.getBean(name, type) : unique);
	}

	private static Map<String, Object> attributes(@Nullable HttpSession session) {
		Map<String, Object> attributes = new HashMap<>();
		if (session != null) {
			Collections.list(session.getAttributeNames())
				.forEach((name) -> attributes.put(name, session.getAttribute(name)));
		}
		return attributes;
	}

	private static final class MockSessionRequest extends HttpServletRequestWrapper {

		private final HttpServletRequest mock;

		MockSessionRequest(HttpServletRequest request, HttpServletRequest mock) {
			super(request);
			this.mock = mock;
		}

		@Override
		public HttpSession getSession() {
			return this.mock.getSession();
		}

		@Override
		public @Nullable HttpSession getSession(boolean create) {
			return this.mock.getSession(create);
		}

		@Override
		public String changeSessionId() {
			return this.mock.changeSessionId();
		}

		@Override
		public @Nullable String getRequestedSessionId() {
			return this.mock.getRequestedSessionId();
		}

		@Override
		public boolean isRequestedSessionIdValid() {
			return this.mock.isRequestedSessionIdValid();
		}

	}

}
