package io.submarine.cluster.internal.actuator.endpoint;

import java.util.Map;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.server.ServerWebExchange;

/**
 * Looks up Spring Security's CSRF token for the current request. This helper is needed
 * because Actuator does not pass the request to an endpoint operation.
 */
public final class CsrfTokens {

	/**
	 * The empty response body that is returned if requests do not need a CSRF token.
	 */
	static final Map<String, String> NONE = Map.of();

	private CsrfTokens() {
	}

	/**
	 * Returns the token supplier that matches the application's web stack.
	 * @param reactive whether the application uses WebFlux
	 * @param classLoader the class loader used to detect Spring Security
	 * @return a supplier of a response body that contains the {@code header} name and the
	 * {@code token}, or is empty if there is no token
	 */
	public static Supplier<Object> of(boolean reactive, @Nullable ClassLoader classLoader) {
		if (!ClassUtils.isPresent("org.springframework.security.web.csrf.CsrfToken", classLoader)) {
			return () -> NONE;
		}
		return reactive ? new Reactive() : new Servlet();
	}

	private static Map<String, String> body(String header, String token) {
		return Map.of("header", header, "token", token);
	}

	private static final class Servlet implements Supplier<Object> {

		@Override
		public Object get() {
			RequestAttributes request = RequestContextHolder.getRequestAttributes();
			Object found = (request != null)
					? request.getAttribute(CsrfToken.class.getName(), RequestAttributes.SCOPE_REQUEST) : null;
			return (found instanceof CsrfToken token) ? body(token.getHeaderName(), token.getToken()) : NONE;
		}

	}

	/**
	 * Supplies the token in a WebFlux application. The response body is a {@link Mono}
	 * because the token can only be read when WebFlux subscribes. At that point, the
	 * Reactor context contains the exchange that Spring Security has stored there.
	 */
	private static final class Reactive implements Supplier<Object> {

		@Override
		public Object get() {
			return Mono
				.deferContextual(
						(context) -> Mono.justOrEmpty(context.<ServerWebExchange>getOrEmpty(ServerWebExchange.class)))
				.flatMap(Reactive::token)
				.map((token) -> body(token.getHeaderName(), token.getToken()))
				.defaultIfEmpty(NONE);
		}

		private static Mono<org.springframework.security.web.server.csrf.CsrfToken> token(ServerWebExchange exchange) {
			return exchange.getAttributeOrDefault(
					org.springframework.security.web.server.csrf.CsrfToken.class.getName(), Mono.empty());
		}

	}

}
