package io.submarine.cluster.internal.event;

import java.nio.file.Path;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the contract tests with a client that connects to the cluster port of a real
 * server.
 */
@Tag("server")
class OneServerEventTests extends ClusterEventPublisherContract {

	private static TestCluster cluster;

	private static ClusterClient client;

	@BeforeAll
	static void start(@TempDir Path directory) {
		cluster = new TestCluster(directory, 1).start();
		client = cluster.newClient("test");
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	@Override
	ClusterClient client() {
		return client;
	}

}
