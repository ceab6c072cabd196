package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.SharedSecret;
import io.submarine.cluster.internal.transport.Loopback;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.FreePorts;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests server lists that contain IPv6 addresses in different notations. */
@Tag("server")
class Ipv6ServersTests {

	private static final List<String> LOOPBACK = List.of("::1", "0:0:0:0:0:0:0:1", "::0001");

	@TempDir
	private Path root;

	@Test
	void serversKeepOneLinkPerPeerRegardlessOfAddressNotation() {
		assertOneLinkEach(TransportSettings.DEFAULT);
	}

	@Test
	void serversAuthenticateWithASharedSecretRegardlessOfAddressNotation() {
		assertOneLinkEach(Loopback.settings(new SharedSecret(() -> List.of("a long random secret of all members"))));
	}

	@Test
	void restartedFollowerCatchesUpFromASnapshot() {
		try (TestCluster cluster = new TestCluster(this.root, addresses(), TestCluster.STEADY,
				TransportSettings.DEFAULT)
			.start()) {
			JRaftClusterServer away = cluster.followers().get(0);
			away.stop();
			for (int i = 0; i < 3; i++) {
				cluster.put("key", "value " + i);
				TestClient.await(cluster.leader().takeSnapshot());
			}
			away.start();
			TestCluster.awaitStatus(away, ClusterStatus.AVAILABLE);
			assertThat(TestClient.of(away).read("key")).isEqualTo("value 2");
		}
	}

	private static List<ServerAddress> addresses() {
		List<Integer> ports = FreePorts.next(3);
		return IntStream.range(0, 3).mapToObj((i) -> new ServerAddress(LOOPBACK.get(i), ports.get(i))).toList();
	}

	private void assertOneLinkEach(TransportSettings transport) {
		try (TestCluster cluster = new TestCluster(this.root, addresses(), TestCluster.STEADY, transport).start()) {
			cluster.put("key", "value");
			assertThat(cluster.servers())
				.allSatisfy((server) -> assertThat(TestClient.of(server).read("key")).isEqualTo("value"));
			Map<?, String> links = Awaitility.await().until(cluster.links()::ofRaft, (open) -> open.size() == 6);
			assertThat(links.values()).doesNotHaveDuplicates();
			// If a pair had two links, they would close each other several times a
			// second.
			Awaitility.await()
				.during(Duration.ofSeconds(1))
				.until(cluster.links()::ofRaft, (open) -> open.equals(links));
		}
	}

}
