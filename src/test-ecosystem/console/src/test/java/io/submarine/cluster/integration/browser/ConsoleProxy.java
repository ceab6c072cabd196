package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Set;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/**
 * A reverse proxy that publishes an application under a path prefix. Like an ingress, it
 * removes the prefix, and describes the original request in forwarding headers.
 */
final class ConsoleProxy implements AutoCloseable {

	private static final Set<String> NOT_FORWARDED = Set.of("connection", "content-length", "host",
			"transfer-encoding");

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final HttpServer server;

	private final String prefix;

	private final String target;

	ConsoleProxy(String prefix, String target) throws IOException {
		this.prefix = prefix;
		this.target = target;
		this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
		this.server.createContext(prefix + "/", this::forward);
		this.server.start();
	}

	/** Returns the public URL of one of the application's paths. */
	String url(String path) {
		return "http://127.0.0.1:" + this.server.getAddress().getPort() + this.prefix + path;
	}

	private void forward(HttpExchange exchange) throws IOException {
		try (exchange) {
			HttpRequest.Builder request = HttpRequest
				.newBuilder(
						URI.create(this.target + exchange.getRequestURI().toString().substring(this.prefix.length())))
				.method(exchange.getRequestMethod(),
						HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()))
				.header("X-Forwarded-For", "127.0.0.1")
				.header("X-Forwarded-Proto", "http")
				.header("X-Forwarded-Host", exchange.getRequestHeaders().getFirst("Host"))
				.header("X-Forwarded-Prefix", this.prefix);
			exchange.getRequestHeaders().forEach((name, values) -> {
				if (isForwarded(name)) {
					values.forEach((value) -> request.header(name, value));
				}
			});
			HttpResponse<byte[]> response = this.client
				.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
				.join();
			response.headers().map().forEach((name, values) -> {
				if (isForwarded(name)) {
					exchange.getResponseHeaders().put(name, values);
				}
			});
			exchange.sendResponseHeaders(response.statusCode(),
					(response.body().length > 0) ? response.body().length : -1);
			exchange.getResponseBody().write(response.body());
		}
	}

	private static boolean isForwarded(String header) {
		return !NOT_FORWARDED.contains(header.toLowerCase(Locale.ROOT));
	}

	@Override
	public void close() {
		this.server.stop(0);
		this.client.shutdownNow();
	}

}
