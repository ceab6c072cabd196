package io.submarine.sample;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

import static io.submarine.sample.SampleServer.json;
import static io.submarine.sample.SampleServer.problem;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@code /api/cluster} and the Actuator endpoints on a single server without a
 * configured address.
 */
@ExtendWith(SharedSampleServer.class)
class SampleMonitoringTests {

	private final SampleServer server;

	SampleMonitoringTests(SampleServer server) {
		this.server = server;
	}

	@Test
	void instanceWithoutAnAddressRunsAsASingleServerClusterOnLoopback() {
		JsonNode view = json(this.server.get("/api/cluster"));
		assertThat(view.propertyNames()).contains("cluster", "self", "role", "status", "leader", "term", "revision",
				"appliedIndex", "peers");
		assertThat(view.get("cluster").asString()).isEqualTo("submarine-server");
		assertThat(view.get("self").asString()).startsWith("127.0.0.1:");
		assertThat(view.get("role").asString()).isEqualTo("LEADER");
		assertThat(view.get("status").asString()).isEqualTo("AVAILABLE");
		assertThat(view.get("leader")).isEqualTo(view.get("self"));
		assertThat(view.get("peers").get(0)).isEqualTo(view.get("self"));
		assertThat(view.get("term").asLong()).isPositive();
		assertThat(view.get("appliedIndex").asLong()).isPositive();
	}

	@Test
	void readinessIncludesTheClusterAndLivenessDoesNot() {
		assertThat(this.server.get("/actuator/health/readiness").body()).contains("submarineCluster");
		assertThat(this.server.get("/actuator/health/liveness").statusCode()).isEqualTo(200);
		assertThat(this.server.get("/actuator/health/liveness").body()).doesNotContain("submarineCluster");
		JsonNode details = json(this.server.get("/actuator/health")).get("components").get("submarineCluster");
		assertThat(details.get("status").asString()).isEqualTo("UP");
		assertThat(details.get("details").get("status").asString()).isEqualTo("AVAILABLE");
	}

	@Test
	void prometheusEndpointExposesClusterMetrics() {
		assertThat(this.server.get("/actuator/prometheus").body()).contains("jvm_threads_live_threads")
			.contains("submarine_cluster_status{")
			.contains("submarine_cluster_proposals_seconds_bucket{")
			.containsPattern("(?m)^submarine_cluster_leading\\{[^}]*} 1\\.0$");
	}

	@Test
	void unknownPathReturnsA404ProblemDetail() {
		problem(this.server.get("/api/nothing"), 404);
	}

}
