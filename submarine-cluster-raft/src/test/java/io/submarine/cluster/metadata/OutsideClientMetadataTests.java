package io.submarine.cluster.metadata;

import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the contract tests with a client that connects to the cluster port of a real
 * server.
 */
@Tag("server")
class OutsideClientMetadataTests extends ClusterMetadataOperationsContract {

	private static TestCluster cluster;

	private static ClusterMetadataTemplate metadata;

	@BeforeAll
	static void start(@TempDir Path directory) {
		cluster = new TestCluster(directory, 1).start();
		metadata = MetadataTemplates.of(cluster.newClient("test")).withTimeout(Duration.ofSeconds(60));
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	@Override
	ClusterMetadataOperations metadata() {
		return metadata;
	}

}
