package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the size limits of the key-value store and the change feed when the servers have
 * different heap sizes.
 */
@Tag("server")
class StoreLimitTests {

	private static final Limits FROM_HEAPS = DefaultLimits.limits()
		.toBuilder()
		.setMaxStoreBytes(0)
		.setFeedMaxBytes(0)
		.build();

	@TempDir
	private Path root;

	private final List<ServerAddress> addresses = Addresses.onLoopback(3);

	private TestCluster cluster(Limits limits, long... shares) {
		Iterator<Long> next = Arrays.stream(shares).iterator();
		return new TestCluster(this.root, this.addresses.subList(0, shares.length),
				TestCluster.STEADY.andThen((settings) -> settings.limits(limits).storeShare(next.next())),
				TransportSettings.DEFAULT);
	}

	private static long feedLimit(JRaftClusterServer server) {
		return server.replica().orElseThrow().limits().feedMaxBytes();
	}

	private static void awaitLimit(List<JRaftClusterServer> servers, long bytes) {
		Awaitility.await()
			.atMost(Duration.ofSeconds(60))
			.until(() -> servers.stream()
				.allMatch((server) -> server.replica().orElseThrow().limits().maxStoreBytes() == bytes));
	}

	@Test
	void storeLimitFollowsTheSmallestHeapAndShrinksWhenAServerRestartsWithLessHeap() {
		try (TestCluster cluster = cluster(FROM_HEAPS, 9_000_000, 8_000_000, 9_000_000).start();
				TestCluster smaller = cluster(FROM_HEAPS, 9_000_000, 8_000_000, 100_000)) {
			awaitLimit(cluster.servers(), 8_000_000);
			assertThat(cluster.servers()).extracting(StoreLimitTests::feedLimit).containsOnly(2_000_000L);
			for (int i = 0; i < 10; i++) {
				cluster.put("k" + i, "v".repeat(20_000));
			}
			cluster.servers().get(2).stop();
			smaller.servers().get(2).start();
			awaitLimit(cluster.servers().subList(0, 2), 100_000);
			assertThat(FailureText.of(cluster.put("more", "v").getFailure())).contains("limit of 100000 bytes",
					"submarine.cluster.metadata.max-store-size", "Delete entries");
			assertThat(TestClient.of(cluster.leader()).read("k0")).hasSize(20_000);
			TestClient.of(cluster.leader()).join("_cluster/interpreters/a", Duration.ofMinutes(1));
		}
	}

	@Test
	void newServerDoesNotBecomeAVoterIfItsHeapIsTooSmallForTheStore() {
		try (TestCluster cluster = cluster(FROM_HEAPS, 9_000_000, 9_000_000, 9_000_000).start();
				TestCluster smaller = cluster(FROM_HEAPS, 9_000_000, 9_000_000, 100_000)) {
			for (int i = 0; i < 10; i++) {
				cluster.put("k" + i, "v".repeat(20_000));
			}
			cluster.servers().get(2).stop();
			FileSystemUtils.deleteRecursively(this.root.resolve("server-" + this.addresses.get(2).port()).toFile());
			smaller.servers().get(2).start();
			Awaitility.await()
				.atMost(Duration.ofSeconds(60))
				.until(() -> String.valueOf(cluster.leader().voters().waitingFor()), (reason) -> reason.contains(
						"needs a larger heap to become a voter. Its heap can hold a key-value store of 100000 bytes"));
			assertThat(cluster.put("more", "v").hasPut()).isTrue();
		}
	}

	@Test
	void configuredLimitsOverrideTheLimitsDerivedFromTheHeap() {
		try (TestCluster cluster = cluster(
				FROM_HEAPS.toBuilder().setMaxStoreBytes(7_000_000).setFeedMaxBytes(6_000_000).build(), 100_000)) {
			cluster.start();
			awaitLimit(cluster.servers(), 7_000_000);
			assertThat(feedLimit(cluster.leader())).isEqualTo(6_000_000);
		}
	}

}
