package io.submarine.cluster.internal.integration.session;

import java.io.IOException;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;

/**
 * Runs after Spring Session's filter, which saves the session and sets the cookie just
 * before the response is committed. Spring Session overlooks two ways to commit a
 * response: the redirect methods of Servlet 6.1, and an empty write when the content
 * length is zero. Without this filter, such a response would lack the cookie, and would
 * report success even if the save then failed.
 */
final class SaveBeforeCommitFilter implements Filter {

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		chain.doFilter(request, new Response((HttpServletResponse) response));
	}

	private static final class Response extends HttpServletResponseWrapper {

		Response(HttpServletResponse response) {
			super(response);
		}

		@Override
		public void sendRedirect(String location, int status) throws IOException {
			sendRedirect(location, status, true);
		}

		@Override
		public void sendRedirect(String location, boolean clearBuffer) throws IOException {
			sendRedirect(location, SC_FOUND, clearBuffer);
		}

		@Override
		public void sendRedirect(String location, int status, boolean clearBuffer) throws IOException {
			if (isCommitted()) {
				throw new IllegalStateException("Cannot send a redirect after the response has been committed");
			}
			if (clearBuffer) {
				resetBuffer();
				setContentLength(0);
			}
			setStatus(status);
			setHeader("Location", location);
			// Spring Session notices this call.
			flushBuffer();
		}

		@Override
		public ServletOutputStream getOutputStream() throws IOException {
			return new Body(super.getOutputStream());
		}

	}

	private static final class Body extends ServletOutputStream {

		private final ServletOutputStream delegate;

		Body(ServletOutputStream delegate) {
			this.delegate = delegate;
		}

		@Override
		public void write(byte[] bytes, int offset, int length) throws IOException {
			if (length != 0) {
				this.delegate.write(bytes, offset, length);
			}
		}

		@Override
		public void print(String text) throws IOException {
			if (!"".equals(text)) {
				this.delegate.print(text);
			}
		}

		@Override
		public void write(int value) throws IOException {
			this.delegate.write(value);
		}

		@Override
		public void flush() throws IOException {
			this.delegate.flush();
		}

		@Override
		public void close() throws IOException {
			this.delegate.close();
		}

		@Override
		public boolean isReady() {
			return this.delegate.isReady();
		}

		@Override
		public void setWriteListener(WriteListener listener) {
			this.delegate.setWriteListener(listener);
		}

	}

}
