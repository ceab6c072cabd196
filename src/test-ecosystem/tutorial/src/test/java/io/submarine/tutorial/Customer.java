package io.submarine.tutorial;

import java.io.InputStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.submarine.tutorial.Shop.Instance;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends the requests of the shop's page. Like a browser, it sends cookies to all ports.
 */
final class Customer {

	private final HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

	private final Duration timeout;

	Customer() {
		this(Duration.ofMinutes(1));
	}

	Customer(Duration timeout) {
		this.timeout = timeout;
	}

	String csrfToken(Instance instance) throws Exception {
		return get(instance, "/login").body().replaceFirst("(?s).*name=\"_csrf\"[^>]*value=\"([^\"]+)\".*", "$1");
	}

	HttpResponse<String> post(Instance instance, String path, String fields) throws Exception {
		HttpRequest form = request(instance, path).header("Content-Type", "application/x-www-form-urlencoded")
			.POST(BodyPublishers.ofString(fields))
			.build();
		return this.client.send(form, BodyHandlers.ofString());
	}

	void logIn(Instance instance) throws Exception {
		post(instance, "/login", "username=alice&password=password&_csrf=" + csrfToken(instance));
		assertThat(get(instance, "/index.html").body()).contains("Order tea");
	}

	HttpResponse<String> get(Instance instance, String path) throws Exception {
		return this.client.send(request(instance, path).build(), BodyHandlers.ofString());
	}

	InputStream openStream(Instance instance, String path) throws Exception {
		HttpResponse<InputStream> response = this.client.send(request(instance, path).build(),
				BodyHandlers.ofInputStream());
		assertThat(response.statusCode()).isEqualTo(200);
		return response.body();
	}

	private HttpRequest.Builder request(Instance instance, String path) {
		return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + instance.port() + path)).timeout(this.timeout);
	}

	Window open(Instance instance) {
		Queue<String> received = new ConcurrentLinkedQueue<>();
		WebSocket.Listener listener = new WebSocket.Listener() {

			@Override
			public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
				received.add(text.toString());
				socket.request(1);
				return null;
			}

		};
		return new Window(this.client.newWebSocketBuilder()
			.buildAsync(URI.create("ws://127.0.0.1:" + instance.port() + "/stomp"), listener)
			.join(), received);
	}

	record Window(WebSocket socket, Queue<String> received) {

		void send(String frame) {
			this.socket.sendText(frame + "\0", true).join();
		}

		void order(String product) {
			send("SEND\ndestination:/app/orders\ncontent-type:text/plain\n\n" + product);
		}

		String text() {
			return String.join("", this.received);
		}

	}

}
