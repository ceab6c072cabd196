package io.submarine.sample;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import static io.submarine.sample.SampleServer.json;
import static io.submarine.sample.SampleServer.problem;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that every request receives a timely response with the correct outcome while
 * two of three servers are down.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QuorumLostTests {

	private static final String BACKUP = "/actuator/clusterbackup/submarine-server";

	private static String lost;

	private static SampleServer server;

	private static String answerBeforeThereWasALeader;

	private static String pageThatLostItsServer;

	@BeforeAll
	static void loseTheQuorum() throws IOException {
		List<Integer> ports = FreePorts.next(3);
		String list = "submarine.server.addr=127.0.0.1:%s, 127.0.0.1:%s, 127.0.0.1:%s".formatted(ports.toArray());
		lost = "127.0.0.1:%s,127.0.0.1:%s".formatted(ports.get(1), ports.get(2));
		server = SampleServer.start(list, "submarine.cluster.self=127.0.0.1:" + ports.get(0),
				// Recovery waits for two thirds of the heartbeat timeout, so keep the
				// timeout short.
				"submarine.cluster.heartbeat-timeout=4500ms", "submarine.cluster.heartbeat-interval=1s",
				"management.endpoint.cluster.access=unrestricted",
				"management.endpoint.clusterbackup.access=read-only");
		assertThat(status()).as("without a quorum since the start").isEqualTo("STARTING");
		assertThat(server.get("/actuator/health/readiness").statusCode()).isEqualTo(503);
		answerBeforeThereWasALeader = CrossOriginProtectionTests.answer(server, "GET /api/cluster", "localhost");
		List<SampleServer> others = SampleServer.startTogether(SampleApplication.class, ports.subList(1, 3), list);
		try (SampleServer second = others.get(0); SampleServer third = others.get(1)) {
			Awaitility.await()
				.atMost(Duration.ofSeconds(60))
				.until(() -> third.put("/api/metadata/kept", "1").statusCode() < 300);
			pageThatLostItsServer = "http://" + second.uri("").getAuthority();
			Awaitility.await()
				.atMost(Duration.ofSeconds(60))
				.until(() -> server.get("/api/metadata/kept", "Origin", pageThatLostItsServer).statusCode() == 200);
		}
		Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> status().equals("READ_ONLY"));
	}

	@AfterAll
	static void stop() {
		server.close();
	}

	@Test
	void writeIsRejectedWith503AndReportedAsNotApplied() {
		JsonNode problem = problem(server.put("/api/metadata/k", "1"), 503);
		assertThat(problem.get("outcome").asString()).isEqualTo("NOT_APPLIED");
		assertThat(server.put("/api/metadata/k", "1").headers().firstValue("Retry-After")).isPresent();
		assertThat(problem(server.delete("/api/metadata/k"), 503).get("outcome").asString()).isEqualTo("NOT_APPLIED");
		assertThat(problem(server.post("/api/leases", "{\"ttlMillis\":5000}"), 503).get("outcome").asString())
			.isEqualTo("NOT_APPLIED");
	}

	@Test
	void originOfAStoppedServerStillPassesTheCrossOriginCheck() {
		try (NotebookClient page = NotebookClient.connect(server, pageThatLostItsServer)) {
			assertThat(page.ask("GET_CLUSTER", "{}").get("status").asString()).isEqualTo("READ_ONLY");
		}
		problem(server.put("/api/metadata/k", "1", "Origin", pageThatLostItsServer), 503);
	}

	@Test
	void notebookExplainsAnOutageWithoutInternals() {
		try (NotebookClient page = NotebookClient.connect(server)) {
			JsonNode error = page.refused("NEW_NOTE", "{\"name\":\"a\"}");
			assertThat(error.get("message").asString())
				.isEqualTo("The cluster is not responding. Try again in a moment.");
			assertThat(error.get("outage").asBoolean()).isTrue();
			assertThat(error.get("outcome").asString()).isEqualTo("NOT_APPLIED");
		}
	}

	@Test
	void sameOriginStatusRequestSucceedsBeforeTheFirstLeaderIsElected() {
		assertThat(answerBeforeThereWasALeader).startsWith("HTTP/1.1 200").contains("\"STARTING\"");
	}

	@Test
	void linearizableReadFailsWith503InsteadOfReturningAnEmptyResult() {
		JsonNode problem = problem(server.get("/api/metadata/k"), 503);
		assertThat(problem.has("outcome")).isFalse();
		problem(server.get("/api/metadata"), 503);
		problem(server.get("/api/metadata-watch"), 503);
	}

	@Test
	void malformedRequestStillReturns400() {
		problem(server.put("/api/metadata/a//b", "1"), 400);
		problem(server.put("/api/metadata/k", "{"), 400);
	}

	@Test
	void localReadSucceedsAndReportsItsStaleness() {
		HttpResponse<String> kept = server.get("/api/metadata/kept?consistency=LOCAL");
		assertThat(kept.statusCode()).isEqualTo(200);
		assertThat(kept.headers().firstValueAsLong("X-Staleness-Millis").orElseThrow()).isPositive();
		HttpResponse<String> absent = server.get("/api/metadata/k?consistency=LOCAL");
		problem(absent, 404);
		assertThat(absent.headers().firstValue("X-Staleness-Millis")).isPresent();
	}

	@Test
	void clusterViewShowsNoLeaderAndReadinessFailsWhileLivenessPasses() {
		JsonNode view = json(server.get("/api/cluster"));
		assertThat(view.get("leader").isNull()).isTrue();
		assertThat(view.get("peers").size()).isEqualTo(3);
		assertThat(server.get("/actuator/health/readiness").statusCode()).isEqualTo(503);
		assertThat(server.get("/actuator/health/liveness").statusCode()).isEqualTo(200);
	}

	@Test
	void localBackupIsRestoredInANewCluster(@TempDir Path folder) throws Exception {
		HttpResponse<String> refused = server.get(BACKUP);
		assertThat(refused.statusCode()).isEqualTo(503);
		assertThat(json(refused).get("detail").asString()).startsWith("No backup was created");
		assertThat(server.get(BACKUP + "?consistency=any").statusCode()).isEqualTo(400);
		HttpResponse<Path> backup = server.client()
			.send(HttpRequest.newBuilder(server.uri(BACKUP + "?consistency=local")).build(),
					HttpResponse.BodyHandlers.ofFile(folder.resolve("backup")));
		assertThat(backup.headers().firstValue("Content-Type")).hasValue("application/octet-stream");
		try (SampleServer restored = SampleServer.start("submarine.cluster.restore-from=" + backup.body())) {
			assertKeptAndWritable(restored);
		}
	}

	@Test
	@Order(Integer.MAX_VALUE)
	void manualRecoveryMakesTheSurvivingServerWritableAndKeepsItsData() {
		Awaitility.await()
			.until(() -> json(server.get("/actuator/cluster/submarine-server/servers")).get("servers")
				.valueStream()
				.filter((peer) -> peer.get("reachable").asBoolean())
				.count() == 1);
		assertThat(recover("127.0.0.1:1").statusCode()).isEqualTo(409);
		HttpResponse<String> recovered = recover(lost);
		assertThat(recovered.statusCode()).as(recovered.body()).isEqualTo(200);
		assertKeptAndWritable(server);
	}

	private static HttpResponse<String> recover(String servers) {
		return server.post("/actuator/cluster/submarine-server/recover", "{\"lost\":\"%s\"}".formatted(servers),
				"Content-Type", "application/json");
	}

	private static void assertKeptAndWritable(SampleServer continued) {
		Awaitility.await()
			.atMost(Duration.ofSeconds(60))
			.until(() -> continued.get("/actuator/health/readiness").statusCode() == 200);
		assertThat(json(continued.get("/api/metadata/kept")).get("value").asInt()).isEqualTo(1);
		HttpResponse<String> written = continued.put("/api/metadata/kept", "2");
		assertThat(written.statusCode()).as(written.body()).isEqualTo(200);
	}

	private static String status() {
		return json(server.get("/api/cluster")).get("status").asString();
	}

}
