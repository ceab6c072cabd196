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

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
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

	private static final long MB = 1 << 20;

	private static final List<String> ADVICE = List.of("the heap of 128 MB is too small", "needs a heap of 256 MB",
			"submarine.cluster.metadata.max-store-size=32MB", "submarine.cluster.feed.max-size=8MB");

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
	void serverThatRestartsWithTooLittleHeapIsUnavailableAndLowersNoLimit() {
		try (TestCluster cluster = cluster(FROM_HEAPS, 96 * MB, 64 * MB, 96 * MB).start();
				TestCluster smaller = cluster(FROM_HEAPS, 96 * MB, 64 * MB, 32 * MB)) {
			awaitLimit(cluster.servers(), 64 * MB);
			assertThat(cluster.servers()).extracting(StoreLimitTests::feedLimit).containsOnly(16 * MB);
			cluster.servers().get(2).stop();
			cluster.put("while down");
			JRaftClusterServer small = smaller.servers().get(2);
			small.start();
			TestCluster.awaitStatus(small, ClusterStatus.UNAVAILABLE);
			assertThat(small.view().detail()).contains(ADVICE);
			cluster.put("afterward");
			assertThat(cluster.state('a').limits().getMaxStoreBytes()).isEqualTo(64 * MB);
		}
	}

	@Test
	void newServerDoesNotBecomeAVoterIfItsHeapIsTooSmallForTheLimits() {
		try (TestCluster cluster = cluster(FROM_HEAPS, 64 * MB, 64 * MB, 64 * MB).start();
				TestCluster smaller = cluster(FROM_HEAPS, 64 * MB, 64 * MB, 32 * MB)) {
			cluster.servers().get(2).stop();
			FileSystemUtils.deleteRecursively(this.root.resolve("server-" + this.addresses.get(2).port()).toFile());
			smaller.servers().get(2).start();
			TestCluster.eventually()
				.untilAsserted(
						() -> assertThat(cluster.leader().voters().waitingFor()).contains("cannot become a voter")
							.contains(ADVICE));
			cluster.put("afterward");
			assertThat(cluster.state('a').limits().getMaxStoreBytes()).isEqualTo(64 * MB);
		}
	}

	@Test
	void configuredLimitLetsSmallerServersJoinAndAppliesWhenTheLastServerHasIt() {
		try (TestCluster cluster = new TestCluster()) {
			cluster.customizer = (settings) -> settings.limits(FROM_HEAPS).storeShare(64 * MB);
			cluster.bootstrap("abc");
			Limits lower = FROM_HEAPS.toBuilder().setMaxStoreBytes(8 * MB).build();
			cluster.customizer = (settings) -> settings.limits(lower).storeShare(32 * MB);
			cluster.roll("ab", "abc");
			// Each new Raft leader decides the limits before it accepts a write.
			cluster.stop("c");
			cluster.put("while mixed");
			assertThat(cluster.state(cluster.leaderName()).limits().getMaxStoreBytes()).isEqualTo(64 * MB);
			cluster.start("c", "abc");
			awaitLimit(cluster.servers(), 8 * MB);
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
