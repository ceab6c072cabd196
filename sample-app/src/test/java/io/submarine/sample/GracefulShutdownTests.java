package io.submarine.sample;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the order of the steps in a graceful shutdown. */
class GracefulShutdownTests {

	@Test
	void leaderDeregistersAndFinishesHttpRequestsBeforeGivingUpLeadership() throws Exception {
		List<Integer> ports = FreePorts.next(3);
		List<SampleServer> servers = SampleServer.startTogether(SlowRequest.class, ports,
				"submarine.server.addr=127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s".formatted(ports.toArray()),
				"submarine.cluster.election-timeout=4s");
		try {
			SampleServer leader = await().until(() -> leaderOf(servers), (found) -> found != null);
			SampleServer other = servers.get((servers.indexOf(leader) + 1) % 3);
			String id = server(leader).address().toString();
			ClusterMembers directory = other.context().getBean(ClusterMembers.class);
			await().until(() -> directory.find(id).isPresent());
			goesInOrder(leader, other, id, directory);
		}
		finally {
			servers.forEach(SampleServer::close);
		}
	}

	private static void goesInOrder(SampleServer leader, SampleServer other, String id, ClusterMembers directory)
			throws Exception {
		SlowRequest slow = leader.context().getBean(SlowRequest.class);
		ClusterServer node = server(leader);
		CompletableFuture<HttpResponse<String>> request = leader.client()
			.sendAsync(HttpRequest.newBuilder(leader.uri("/slow")).build(), HttpResponse.BodyHandlers.ofString());
		assertThat(slow.begun.await(30, TimeUnit.SECONDS)).isTrue();
		CompletableFuture<Void> closing = CompletableFuture.runAsync(leader.context()::close,
				Thread.ofPlatform()::start);
		await().until(() -> directory.find(id).isEmpty());
		assertThat(request).isNotDone();
		assertThat(node.view().role()).isEqualTo(RaftRole.LEADER);
		assertThat(node.view().status()).isEqualTo(ClusterStatus.AVAILABLE);
		slow.end.countDown();
		assertThat(request.get(30, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
		closing.get(60, TimeUnit.SECONDS);
		assertThat(node.isRunning()).isFalse();
		await().untilAsserted(() -> {
			assertThat(other.get("/api/cluster").body()).contains("AVAILABLE");
			assertThat(server(other).view().leader()).isNotNull().doesNotHaveToString(id);
		});
	}

	private static SampleServer leaderOf(List<SampleServer> servers) {
		return servers.stream()
			.filter((server) -> server(server).view().role() == RaftRole.LEADER)
			.findFirst()
			.orElse(null);
	}

	private static ClusterServer server(SampleServer server) {
		return server.context().getBean(ClusterServer.class);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

	/** A controller that blocks the request until the test releases it. */
	@RestController
	static class SlowRequest {

		private final CountDownLatch begun = new CountDownLatch(1);

		private final CountDownLatch end = new CountDownLatch(1);

		@GetMapping("/slow")
		String slow() throws InterruptedException {
			this.begun.countDown();
			return this.end.await(60, TimeUnit.SECONDS) ? "done" : "late";
		}

	}

}
