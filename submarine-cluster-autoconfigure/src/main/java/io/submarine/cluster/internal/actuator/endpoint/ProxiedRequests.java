package io.submarine.cluster.internal.actuator.endpoint;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.submarine.cluster.internal.member.MemberLocation;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/** Recognizes requests that have reached a loopback address from another machine. */
public final class ProxiedRequests {

	private ProxiedRequests() {
	}

	/** Returns whether the current thread handles such a servlet request. */
	public static boolean isCurrent() {
		return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
				&& isProxied(current.getRequest().getServerName(), current.getRequest().getRemoteAddr(),
						(name) -> current.getRequest().getHeader(name) != null);
	}

	// A server that applies the forwarding headers removes them, and changes the client.
	private static boolean isProxied(@Nullable String host, @Nullable String client, Predicate<String> hasHeader) {
		return !MemberLocation.isLoopback(host) || (client != null && !MemberLocation.isLoopback(client))
				|| Stream
					.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Via")
					.anyMatch(hasHeader);
	}

	/** Requires the login in WebFlux, where an endpoint cannot see the request. */
	public static final class Reactive implements WebFilter {

		private final List<PathPattern> paths;

		public Reactive(@Nullable PathMappedEndpoints endpoints) {
			this.paths = (endpoints == null) ? List.of()
					: Stream.of("cluster", "clusterbackup")
						.map((id) -> endpoints.getPath(EndpointId.of(id)))
						.filter(Objects::nonNull)
						.map((path) -> PathPatternParser.defaultInstance.parse(path + "/**"))
						.toList();
		}

		@Override
		public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
			ServerHttpRequest request = exchange.getRequest();
			InetSocketAddress client = request.getRemoteAddress();
			if (this.paths.stream().noneMatch((path) -> path.matches(request.getPath().pathWithinApplication()))
					|| !isProxied(request.getURI().getHost(), (client != null) ? client.getHostString() : null,
							request.getHeaders()::containsHeader)) {
				return chain.filter(exchange);
			}
			return exchange.getPrincipal()
				.switchIfEmpty(Mono.error(() -> new ResponseStatusException(HttpStatus.FORBIDDEN,
						"A request through a proxy requires a login.")))
				.flatMap((user) -> chain.filter(exchange));
		}

	}

}
