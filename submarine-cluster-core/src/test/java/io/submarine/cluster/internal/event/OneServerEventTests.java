package io.submarine.cluster.internal.event;

import java.nio.file.Path;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.metadata.OneServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The contract over the cluster port of a real server. */
@Tag("server")
class OneServerEventTests extends ClusterEventPublisherContract {

	private static OneServer server;

	private static ClusterClient client;

	@BeforeAll
	static void start(@TempDir Path directory) {
		server = new OneServer(directory);
		client = server.clientOutside();
	}

	@AfterAll
	static void stop() {
		server.close();
	}

	@Override
	ClusterClient client() {
		return client;
	}

}
