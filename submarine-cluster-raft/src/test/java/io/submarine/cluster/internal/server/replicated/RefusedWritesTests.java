package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the data of writes that exceed a limit stays out of the Raft log. */
@Tag("server")
class RefusedWritesTests {

	private static final String VALUE = "v".repeat(60_000);

	@Test
	void writesThatDoNotFitStayOutOfTheLog(@TempDir Path root) {
		try (TestCluster cluster = new TestCluster(root, Addresses.onLoopback(3), TestCluster.STEADY.andThen(
				(settings) -> settings.limits(DefaultLimits.limits().toBuilder().setMaxStoreBytes(100_000).build())),
				TransportSettings.DEFAULT)
			.start()) {
			await().atMost(Duration.ofSeconds(30))
				.until(() -> cluster.leader().replica().orElseThrow().limits().maxStoreBytes() == 100_000);
			long empty = logBytes(cluster);
			assertThat(cluster.put("first", VALUE).hasPut()).isTrue();
			for (int i = 0; i < 100; i++) {
				assertThat(FailureText.of(cluster.put("k" + i, VALUE).getFailure())).contains("limit of 100000 bytes");
			}
			assertThat(logBytes(cluster) - empty).isBetween(60_000L, 120_000L);
		}
	}

	private static long logBytes(TestCluster cluster) {
		return cluster.leader().stats().disk().logBytes();
	}

}
