package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.WriteOptions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Kills all servers simultaneously, as in a power failure, and restarts them. */
@ExtendWith(SharedCluster.class)
class AllServersKilledTests {

	private static final int TIMES = FaultForm.choose(1, 5);

	private static final int CALLS = FaultForm.choose(100, 300);

	private final ClusterProcesses cluster;

	AllServersKilledTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void restartedClusterKeepsAcknowledgedWritesAndTtlsAndCommitsQueuedWrites() throws InterruptedException {
		ClusterMetadataTemplate client = this.cluster.client("client");
		Workload load = new Workload().start(client, 4, 1);
		for (int time = 0; time < TIMES; time++) {
			String prefix = "submitted-meanwhile-%s/".formatted(time);
			load.awaitProgress(CALLS);
			client.put("life/hour", "x", WriteOptions.expireAfter(Duration.ofHours(1)));
			client.put("life/second", "x", WriteOptions.expireAfter(Duration.ofSeconds(1)));
			IntStream.range(0, 3).mapToObj(this.cluster::process).parallel().forEach(OwnedProcess::kill);
			List<CompletableFuture<Long>> submitted = IntStream.range(0, CALLS)
				.mapToObj((number) -> client.submit(prefix + number, "x"))
				.toList();
			IntStream.range(0, 3).forEach(this.cluster::restart);
			load.awaitProgress(CALLS);
			assertCommittedOnceAndInOrder(client, prefix, submitted);
			assertTimesToLiveGoOn(client);
		}
		load.endAndCheck(client);
	}

	private static void assertCommittedOnceAndInOrder(ClusterMetadataTemplate client, String prefix,
			List<CompletableFuture<Long>> submitted) {
		List<Long> revisions = submitted.stream()
			.map((result) -> result.orTimeout(90, TimeUnit.SECONDS).join())
			.toList();
		assertThat(revisions).isSorted().doesNotHaveDuplicates();
		assertThat(client.list(prefix, String.class).entries()).hasSize(CALLS)
			.allMatch((entry) -> entry.version() == 1);
	}

	private static void assertTimesToLiveGoOn(ClusterMetadataTemplate client) {
		Awaitility.await()
			.atMost(ClusterProcesses.LIMIT)
			.ignoreExceptionsInstanceOf(ReadFailedException.class)
			.until(() -> client.list("life/", String.class).entries().size() == 1);
		assertThat(client.get("life/hour", String.class)).contains("x");
	}

}
