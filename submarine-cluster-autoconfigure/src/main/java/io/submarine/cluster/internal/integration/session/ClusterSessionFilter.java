package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Runs before Spring Session's filter, provides the {@link SessionRequest}, and responds
 * with status 503 if the cluster has failed. The filter writes that response itself,
 * because the application's error page would need the session, too.
 */
final class ClusterSessionFilter implements Filter {

	/** The request attribute in which Spring Session keeps the request's session. */
	private static final String CURRENT_SESSION = SessionRepositoryFilter.SESSION_REPOSITORY_ATTR + ".CURRENT_SESSION";

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		// Error dispatches and asynchronous dispatches continue the same request.
		SessionRequest state = (request.getAttribute(SessionRequest.ATTRIBUTE) instanceof SessionRequest existing)
				? existing : new SessionRequest();
		request.setAttribute(SessionRequest.ATTRIBUTE, state);
		if (state.saveFailed && request.getDispatcherType() == DispatcherType.ERROR) {
			// Give the error page the stored session. Saving the rejected changes again
			// would also break that page.
			request.removeAttribute(CURRENT_SESSION);
		}
		SessionRequest outer = SessionRequest.CURRENT.get();
		SessionRequest.CURRENT.set(state);
		try {
			if (state.failure == null) {
				chain.doFilter(request, response);
			}
		}
		catch (IOException | ServletException | RuntimeException ex) {
			if (state.failure == null) {
				state.failure = UnavailableResponse.findCause(ex);
			}
			if (state.failure == null || response.isCommitted()) {
				throw ex;
			}
		}
		finally {
			state.forgetSession();
			SessionRequest.CURRENT.set(outer);
		}
		if (state.failure != null && !response.isCommitted()) {
			respond((HttpServletResponse) response);
		}
	}

	private static void respond(HttpServletResponse response) throws IOException {
		Map<String, String> kept = new HashMap<>();
		response.getHeaderNames()
			.stream()
			.filter(UnavailableResponse::keepsHeader)
			.forEach((name) -> kept.put(name, String.join(", ", response.getHeaders(name))));
		// After a failed logout, the browser needs its cookie to try again.
		response.reset();
		kept.forEach(response::setHeader);
		response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
		UnavailableResponse.HEADERS.forEach(response::setHeader);
		response.getWriter().write(UnavailableResponse.TEXT);
	}

}
