package io.submarine.cluster.internal.integration.web;

import java.io.IOException;

import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;

/**
 * Lets the error page of a servlet application respond to an outage with status 503.
 */
final class OutageFilter implements Filter {

	private final Outages outages = new Outages();

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		boolean outer = CallingThread.setHandlesRequest(true);
		long scope = CallScope.begin();
		try {
			chain.doFilter(request, response);
		}
		catch (IOException | ServletException | RuntimeException ex) {
			if (response.isCommitted() || !(response instanceof HttpServletResponse http) || !this.outages.report(ex)) {
				throw ex;
			}
			http.setHeader("Retry-After", Outages.RETRY_AFTER_SECONDS);
			http.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE, Outages.TEXT);
		}
		finally {
			CallScope.end(scope);
			CallingThread.setHandlesRequest(outer);
		}
	}

}
