package io.submarine.cluster.internal.integration.web;

import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import reactor.core.publisher.Mono;

import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Lets the error handlers of a WebFlux application respond to an outage with status 503.
 */
final class OutageWebFilter implements WebFilter, Ordered {

	private final Outages outages = new Outages();

	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE + 2;
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		Mono<Void> handling = Mono.defer(() -> chain.filter(exchange));
		// The mark covers the request only until its first asynchronous step.
		return Mono.<Void>fromDirect((subscriber) -> {
			boolean outer = CallingThread.setHandlesRequest(true);
			try {
				CallScope.run(() -> handling.subscribe(subscriber));
			}
			finally {
				CallingThread.setHandlesRequest(outer);
			}
		}).onErrorMap((ex) -> !exchange.getResponse().isCommitted() && this.outages.report(ex), (ex) -> {
			exchange.getResponse().getHeaders().set(HttpHeaders.RETRY_AFTER, Outages.RETRY_AFTER_SECONDS);
			return new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, Outages.TEXT, ex);
		});
	}

}
