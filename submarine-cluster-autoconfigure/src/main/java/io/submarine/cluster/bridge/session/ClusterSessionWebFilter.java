package io.submarine.cluster.bridge.session;

import java.nio.charset.StandardCharsets;

import reactor.core.publisher.Mono;

import org.springframework.core.Ordered;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Responds with status 503 if the cluster has failed to read, save or delete the session of a
 * WebFlux request.
 */
final class ClusterSessionWebFilter implements WebFilter, Ordered {

	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE;
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		ServerHttpResponse response = exchange.getResponse();
		// The session is saved when the response is committed. WebFlux commits a response
		// without a body, such as a redirect, only after all error handlers have run.
		return chain.filter(exchange).then(Mono.defer(response::setComplete)).onErrorResume((ex) -> {
			SessionUnavailableException failure = SessionUnavailableException.findIn(ex);
			return (failure == null || response.isCommitted()) ? Mono.error(ex) : respond(response, failure)
				// The commit tries to save the session, unless a commit has already failed.
				.onErrorResume(SessionUnavailableException.class, (again) -> respond(response, failure));
		});
	}

	private static Mono<Void> respond(ServerHttpResponse response, SessionUnavailableException failure) {
		response.setStatusCode(failure.getStatusCode());
		response.getHeaders().clear();
		response.getHeaders().addAll(failure.getHeaders());
		response.getHeaders().setContentType(MediaType.TEXT_PLAIN);
		// The browser must keep its cookie after a failed logout or change of the ID.
		// WebFlux sets the cookie during the commit, which may or may not have been tried.
		response.getCookies().clear();
		response.beforeCommit(() -> Mono.fromRunnable(() -> response.getCookies().clear()));
		return response.writeWith(Mono.just(response.bufferFactory().wrap(SessionUnavailableException.TEXT.getBytes(StandardCharsets.UTF_8))));
	}

}
