package io.submarine.cluster.internal.integration.session;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.submarine.cluster.session.SessionUnavailableException;
import reactor.core.publisher.Mono;

import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Responds with status 503 if the cluster has failed to read, save or delete the session
 * of a WebFlux request, and provides the {@link SessionRequest} for the repository.
 */
final class ClusterSessionWebFilter implements WebFilter, Ordered {

	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE;
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		ServerHttpResponse response = exchange.getResponse();
		SessionRequest request = new SessionRequest();
		exchange.getAttributes().put(SessionRequest.ATTRIBUTE, request);
		// The session is saved when the response is committed. WebFlux commits a response
		// without a body, such as a redirect, only after all error handlers have run.
		return chain.filter(exchange).then(Mono.defer(response::setComplete)).onErrorResume((ex) -> {
			SessionUnavailableException failure = UnavailableResponse.findCause(ex);
			return (failure == null || response.isCommitted()) ? Mono.error(ex) : respond(response)
				// The commit tries to save the session, unless a commit has already
				// failed.
				.onErrorResume(SessionUnavailableException.class, (again) -> respond(response));
		}).contextWrite((context) -> context.put(SessionRequest.class, request));
	}

	private static Mono<Void> respond(ServerHttpResponse response) {
		response.setStatusCode(HttpStatus.SERVICE_UNAVAILABLE);
		for (String name : List.copyOf(response.getHeaders().headerNames())) {
			if (!UnavailableResponse.keepsHeader(name)) {
				response.getHeaders().remove(name);
			}
		}
		response.getHeaders().setAll(UnavailableResponse.HEADERS);
		// The browser must keep its cookie after a failed logout or change of the ID.
		// WebFlux sets the cookie during the commit, which may or may not have been
		// tried.
		response.getCookies().clear();
		response.beforeCommit(() -> Mono.fromRunnable(() -> response.getCookies().clear()));
		Mono<Void> written = response.writeWith(
				Mono.just(response.bufferFactory().wrap(UnavailableResponse.TEXT.getBytes(StandardCharsets.UTF_8))));
		// A servlet container rejects a second body even if the first one was never sent.
		// The response then consists of the status and the headers.
		return written.onErrorComplete((ex) -> ex instanceof IllegalStateException && response.isCommitted());
	}

}
