package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataList;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Two of three servers are killed and started again while clients write. A lost quorum
 * must not look like missing data, and the retry queue must keep its order.
 */
@Timeout(240)
@ExtendWith(SharedCluster.class)
class QuorumLostAndBackTests {

	private static final Duration LIMIT = Duration.ofSeconds(90);

	/**
	 * This timeout exceeds the test's timeout, so the test passes only if calls fail
	 * fast.
	 */
	private static final Duration LONG = Duration.ofMinutes(30);

	/** How long the quorum is lost. */
	private static final Duration LOSS = Duration.ofSeconds(FaultForm.choose(5, 60));

	private static final int SUBMISSIONS = 500;

	private static final int CALLS = 100;

	private final ClusterProcesses cluster;

	private final List<String> seen = new CopyOnWriteArrayList<>();

	QuorumLostAndBackTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void callsFailFastWithoutAQuorumAndQueuedWritesCommitOnceAndInOrderAfterward() throws InterruptedException {
		RoutedClusterClient client = this.cluster.routedClient("client");
		ClusterMetadataTemplate metadata = MetadataTemplates.of(client);
		Workload load = new Workload().start(this.cluster.client("load"), 2, 1);
		load.awaitProgress(CALLS);
		try (Watch watch = metadata.watch("queued/", String.class, (change) -> this.seen.add(change.key()),
				WatchOptions.fromNow())) {
			int leader = this.cluster.leader();
			int follower = this.cluster.follower();
			this.cluster.process(leader).kill();
			this.cluster.process(follower).kill();
			await("the loss").atMost(LIMIT).until(() -> client.view().status() == ClusterStatus.READ_ONLY);
			checkFailures(metadata, load.key(0));
			List<CompletableFuture<Long>> submitted = submitWhileItIsLost(metadata);
			assertThat(client.retryQueue().depth()).isEqualTo(submitted.size());
			this.cluster.restart(leader);
			this.cluster.restart(follower);
			await("all is committed").atMost(LIMIT).until(() -> client.retryQueue().depth() == 0);
			assertThat(submitted).extracting(CompletableFuture::join)
				.allMatch((revision) -> revision > 0)
				.isSorted()
				.doesNotHaveDuplicates();
			long last = metadata.submit(key(submitted.size()), "x").join();
			await("all is seen").atMost(LIMIT).until(() -> watch.revision() >= last);
			assertThat(this.seen)
				.isEqualTo(IntStream.rangeClosed(0, submitted.size()).mapToObj(QuorumLostAndBackTests::key).toList());
		}
		load.awaitProgress(CALLS);
		load.endAndCheck(metadata);
	}

	/** Submits until the outage ends, so that the queue grows all the time. */
	private List<CompletableFuture<Long>> submitWhileItIsLost(ClusterMetadataTemplate metadata) {
		List<CompletableFuture<Long>> submitted = new ArrayList<>();
		long begun = System.nanoTime();
		await("the end of the loss").atMost(LOSS.plus(LIMIT)).pollInterval(Duration.ofMillis(10)).until(() -> {
			submitted.add(metadata.submit(key(submitted.size()), "x"));
			return submitted.size() >= SUBMISSIONS && System.nanoTime() - begun > LOSS.toNanos();
		});
		return submitted;
	}

	private void checkFailures(ClusterMetadataTemplate metadata, String storedKey) {
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> metadata.withTimeout(LONG).put("direct", "x"))
			.withMessageContaining("half of the servers")
			.returns(Reason.NO_QUORUM, NotAppliedException::reason);
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> metadata.withTimeout(LONG).get(storedKey, String.class));
		MetadataList<String> local = metadata.list(storedKey, String.class, ReadOptions.local(), ReadOptions.limit(1));
		assertThat(local.values()).hasSize(1);
		assertThat(local.lastKey()).contains(storedKey);
		assertThat(local.revision()).isPositive();
		assertThat(local.staleness()).isPositive();
	}

	private static String key(int number) {
		return String.format(Locale.ROOT, "queued/%04d", number);
	}

}
