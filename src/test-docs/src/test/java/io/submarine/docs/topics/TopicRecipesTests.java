package io.submarine.docs.topics;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.internal.topic.Topics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the recipes for server-sent events and WebSockets on two instances.
 */
@Timeout(60)
class TopicRecipesTests {

	private static WebInstances instances;

	private static ApplicationContext first;

	private static ApplicationContext second;

	@BeforeAll
	static void start(@TempDir Path directory) {
		instances = new WebInstances(directory);
		first = instances.start(Application.class);
		second = instances.start(Application.class);
	}

	@AfterAll
	static void stop() {
		instances.close();
	}

	@Test
	void sseStreamReceivesMessagesFromAnotherInstanceAndClosesAfterMissedMessages() throws Exception {
		try (Stream<String> lines = BrowserSocket.HTTP
			.send(HttpRequest.newBuilder(WebInstances.uri(second, "http", "/news")).build(),
					HttpResponse.BodyHandlers.ofLines())
			.body()) {
			Iterator<String> events = lines.filter((line) -> line.startsWith("data:")).iterator();
			RestClient.create()
				.post()
				.uri(WebInstances.uri(first, "http", "/news"))
				.body("Hello\nWorld")
				.retrieve()
				.toBodilessEntity();
			assertThat(events.next()).isEqualTo("data:Hello");
			assertThat(events.next()).isEqualTo("data:World");
			second.getBean(Topics.class).dataReplaced();
			assertThat(events.hasNext()).isFalse();
		}
		awaitSubscriptions(0);
	}

	@Test
	void webSocketReceivesMessagesFromAnotherInstanceAndClosesAfterMissedMessages() throws Exception {
		try (BrowserSocket alice = new BrowserSocket(first, "/chat", "");
				BrowserSocket bob = new BrowserSocket(second, "/chat", "")) {
			awaitSubscriptions(1);
			alice.send("Hello");
			assertThat(List.of(alice.next(), bob.next())).containsOnly("Hello");
			second.getBean(Topics.class).dataReplaced();
			assertThat(bob.next()).isEqualTo(BrowserSocket.CLOSED);
		}
		awaitSubscriptions(0);
	}

	@Test
	void slowBrowserIsDisconnectedWithoutBlockingTheListener() {
		CompletableFuture<Void> writable = new CompletableFuture<>();
		CompletableFuture<Void> closed = new CompletableFuture<>();
		BrowserConnection browser = new BrowserConnection((text) -> writable.join(), () -> closed.complete(null));
		IntStream.range(0, 1100).forEach((i) -> browser.onMessage("Hello"));
		writable.complete(null);
		assertThat(closed).succeedsWithin(Duration.ofSeconds(30));
	}

	private static void awaitSubscriptions(int count) {
		await().atMost(Duration.ofSeconds(30)).until(() -> second.getBean(Topics.class).subscriptions() == count);
	}

	@Import({ NewsController.class, ChatSocket.class })
	static class Application {

	}

}
