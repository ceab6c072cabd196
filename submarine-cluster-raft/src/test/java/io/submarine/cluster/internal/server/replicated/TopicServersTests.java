package io.submarine.cluster.internal.server.replicated;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.topic.NumberListener;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.JsonMetadataSerializer;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests topics with real servers and connections.
 */
@Tag("server")
class TopicServersTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	private final Deque<AutoCloseable> open = new ArrayDeque<>();

	private final Map<Topics, RoutedClusterClient> clients = new HashMap<>();

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable resource : this.open) {
			resource.close();
		}
	}

	@Test
	void noMessageIsLostDuringARollingRestart() {
		this.cluster.bootstrap("abc");
		NumberListener listener = new NumberListener().subscribe(client("abc"), "t");
		assertReceivesAll(listener, publishDuring(client("abc"), () -> this.cluster.roll("abc", "abc")));
	}

	@Test
	void messagesAreDeliveredWithoutAQuorum() {
		this.cluster.bootstrap("abc");
		NumberListener remote = new NumberListener().subscribe(client("abc"), "t");
		Topics server = connect("abc", this.cluster.server('c').local());
		NumberListener local = new NumberListener().subscribe(server, "t");
		int count = publishDuring(client("abc"), () -> {
			this.cluster.stop("ab");
			TestCluster.eventually().until(() -> this.cluster.server('c').view().status() == ClusterStatus.READ_ONLY);
		});
		assertReceivesAll(remote, count);
		server.publish("t", ++count);
		assertReceivesAll(remote, count);
		client("abc").publish("t", ++count);
		assertReceivesAll(remote, count);
		assertReceivesAll(local, count);
	}

	@Test
	void serverThatRestartsWithoutAQuorumRelaysMessages() {
		this.cluster.bootstrap("abc");
		Topics client = client("abc");
		this.clients.get(client).write("put", TestClient.put("key", "v"), Duration.ofSeconds(30)).join();
		this.cluster.stop("abc");
		this.cluster.start("c", "abc");
		Topics server = connect("abc", this.cluster.server('c').local());
		NumberListener local = new NumberListener().subscribe(server, "up");
		NumberListener remote = new NumberListener().subscribe(client, "down");
		client.publish("up", 1);
		server.publish("down", 1);
		assertReceivesAll(local, 1);
		assertReceivesAll(remote, 1);
	}

	@Test
	void slowSubscriberIsNotifiedOfMissedMessagesAndDoesNotDelayOtherSubscribers() {
		this.cluster.bootstrap("a");
		Topics subscriber = client("a");
		CompletableFuture<Void> released = new CompletableFuture<>();
		NumberListener slow = new NumberListener() {
			@Override
			public void onMessage(Integer message) {
				released.join();
				super.onMessage(message);
			}
		}.subscribe(subscriber, "t");
		NumberListener fast = new NumberListener().subscribe(subscriber, "t");
		Topics publisher = client("a");
		try {
			for (int i = 1; i <= 8; i++) {
				publisher.publish("t",
						(i + " ".repeat(publisher.maxMessageBytes() - 1)).getBytes(StandardCharsets.UTF_8));
				assertReceivesAll(fast, i);
			}
		}
		finally {
			released.complete(null);
		}
		TestCluster.eventually().untilAsserted(() -> assertThat(slow.calls()).contains(NumberListener.GAP).endsWith(8));
	}

	@Test
	void shutdownSendsTheLastMessagesAndARestartKeepsSubscriptions() {
		this.cluster.bootstrap("a");
		Topics first = client("a");
		Topics second = client("a");
		NumberListener remote = new NumberListener().subscribe(first, "t");
		NumberListener local = new NumberListener().subscribe(second, "t");
		second.publish("t", 1);
		assertReceivesAll(remote, 1);
		IntStream.rangeClosed(2, 200).forEach((number) -> second.publish("t", number));
		this.clients.get(second).stop();
		assertReceivesAll(remote, 200);
		this.clients.get(second).start();
		first.publish("t", 201);
		assertReceivesAll(local, 201);
	}

	@Test
	void concurrentMessagesArriveInTheSameOrderOnAllInstances() {
		this.cluster.bootstrap("a");
		Topics server = connect("a", this.cluster.server('a').local());
		NumberListener local = new NumberListener().subscribe(server, "t");
		NumberListener remote = new NumberListener().subscribe(client("a"), "t");
		server.publish("t", 1);
		assertReceivesAll(remote, 1);
		IntStream.rangeClosed(2, 5000).parallel().forEach((number) -> server.publish("t", number));
		TestCluster.eventually().until(() -> remote.calls().size() == 5000 && local.calls().size() == 5000);
		assertThat(remote.calls()).isEqualTo(local.calls()).doesNotContain(NumberListener.GAP);
	}

	private static int publishDuring(Topics publisher, Runnable change) {
		AtomicInteger count = new AtomicInteger();
		Loop loop = Scheduler.SYSTEM.newLoop("publisher");
		try {
			loop.repeat(() -> publisher.publish("t", count.incrementAndGet()), Duration.ofMillis(10).toNanos());
			change.run();
		}
		finally {
			loop.close(Duration.ofSeconds(30));
		}
		publisher.publish("t", count.incrementAndGet());
		return count.get();
	}

	private static void assertReceivesAll(NumberListener listener, int count) {
		TestCluster.eventually()
			.until(listener::calls, (calls) -> calls.contains(count) || calls.contains(NumberListener.GAP));
		assertThat(listener.calls()).isEqualTo(IntStream.rangeClosed(1, count).boxed().toList());
	}

	private Topics client(String servers) {
		return connect(servers, null);
	}

	private Topics connect(String servers, LocalServer local) {
		ClientSettings settings = ClientSettings.of(TestCluster.NAME, "client", this.cluster.addresses(servers));
		NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "client", TransportSettings.DEFAULT);
		this.open.push(connector);
		RoutedClusterClient client = new RoutedClusterClient(settings, connector, local);
		this.open.push(client);
		Topics topics = new Topics(TopicLog.DEFAULT_BYTES, new JsonMetadataSerializer(), Scheduler.SYSTEM,
				client.watchers());
		client.addTopics(topics);
		client.start();
		this.clients.put(topics, client);
		return topics;
	}

}
