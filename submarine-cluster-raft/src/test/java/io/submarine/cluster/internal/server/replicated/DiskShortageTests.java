package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how servers behave when they run out of disk space, and when space is freed
 * again.
 */
@Tag("server")
class DiskShortageTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final long MEGABYTE = 1 << 20;

	private static final long MIN_FREE = 64 * MEGABYTE;

	private static final long SHORT = MIN_FREE * 3 / 4;

	private static final long PLENTY = 1L << 40;

	private final Map<String, Long> free = new ConcurrentHashMap<>();

	@TempDir
	private Path root;

	private TestCluster cluster;

	@BeforeEach
	void start() {
		this.cluster = new TestCluster(this.root, Addresses.onLoopback(3),
				TestCluster.STEADY.andThen((settings) -> settings.minFreeDisk(MIN_FREE)
					.snapshots(new SnapshotPolicy.Triggers(Duration.ofHours(1), 50, 1 << 20))),
				TransportSettings.DEFAULT, this::free)
			.start();
	}

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	/**
	 * Returns the simulated free space, minus the size of any snapshot that is being
	 * copied.
	 */
	private long free(Path directory) {
		return this.free.getOrDefault(directory.getFileName().toString(), PLENTY)
				- directory.resolve("snapshot/temp/state").toFile().length();
	}

	private void setFree(JRaftClusterServer server, long bytes) {
		this.free.put("server-" + server.address().port(), bytes);
	}

	private static long revision(JRaftClusterServer server) {
		return server.view().revision();
	}

	@Test
	void followerWithAFullDiskAcceptsNoLogEntriesAndCatchesUpWhenSpaceIsFreed() {
		JRaftClusterServer full = this.cluster.followers().get(0);
		this.cluster.put("k", "before");
		assertThat(TestClient.of(full).read("k")).isEqualTo("before");
		setFree(full, 0);
		TestCluster.awaitStatus(full, ClusterStatus.READ_ONLY);
		long last = revision(full);
		// Write more log entries than the leader retains, so that the follower needs a
		// snapshot.
		for (int i = 0; i < 300; i++) {
			assertThat(this.cluster.put("k", "v" + i).hasFailure()).isFalse();
		}
		assertThat(revision(full)).isEqualTo(last);
		assertThat(full.view().detail()).contains("only 0 MB", "at " + this.root, "submarine.cluster.min-free-disk");
		assertThat(TestClient.of(full).call(TestClient.get("k", Query.Consistency.LINEARIZABLE)).hasRefusal()).isTrue();
		setFree(full, PLENTY);
		TestCluster.awaitStatus(full, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(full).read("k")).isEqualTo("v299");
	}

	@Test
	void snapshotTransferPausesUntilTheFollowerHasEnoughDiskSpace() {
		JRaftClusterServer full = this.cluster.followers().get(0);
		Path directory = this.root.resolve("server-" + full.address().port());
		setFree(full, 0);
		TestCluster.awaitStatus(full, ClusterStatus.READ_ONLY);
		for (int i = 0; i < 200; i++) {
			this.cluster.put("k" + i, "v".repeat(50_000));
		}
		// This fails while another snapshot is written.
		Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> TestClient.await(this.cluster.leader().takeSnapshot()));
		setFree(full, MIN_FREE / 2 + 4 * MEGABYTE);
		Awaitility.await().atMost(TIMEOUT).until(() -> free(directory) < MIN_FREE / 2 + MEGABYTE);
		assertThat(free(directory)).isGreaterThan(MIN_FREE / 2 - MEGABYTE);
		setFree(full, PLENTY);
		TestCluster.awaitStatus(full, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(full).read("k199")).hasSize(50_000);
	}

	@Test
	void leaderLowOnDiskSpaceTransfersLeadershipToAServerWithEnoughSpace() {
		JRaftClusterServer leader = this.cluster.leader();
		JRaftClusterServer other = this.cluster.followers().get(0);
		JRaftClusterServer roomy = this.cluster.followers().get(1);
		setFree(other, SHORT);
		setFree(leader, SHORT);
		Awaitility.await().atMost(TIMEOUT).until(() -> roomy.address().equals(roomy.view().leader()));
		Awaitility.await().atMost(TIMEOUT).until(() -> roomy.view().status() == ClusterStatus.READ_ONLY);
		Refusal refusal = refusal(roomy);
		assertThat(refusal.getCode()).isEqualTo(Refusal.Code.UNAVAILABLE);
		assertThat(refusal.getMessage()).contains("2 of 3 servers",
				leader.address() + ": only 48 MB of disk space are free at",
				other.address() + ": only 48 MB of disk space are free at");
		setFree(leader, PLENTY);
		TestCluster.awaitStatus(roomy, ClusterStatus.AVAILABLE);
		assertThat(this.cluster.put("k", "again").hasFailure()).isFalse();
		assertThat(roomy.view().leader()).isEqualTo(roomy.address());
	}

	@Test
	void clusterLowOnDiskSpaceStillElectsLeadersServesReadsAndRenewsLeases() {
		long lease = TestClient.of(this.cluster.leader()).grant(Duration.ofMinutes(5));
		this.cluster.put("k", "v");
		this.cluster.servers().forEach((server) -> setFree(server, SHORT));
		shortLeader().stop();
		JRaftClusterServer next = shortLeader();
		assertThat(TestClient.of(next).read("k")).isEqualTo("v");
		assertThat(TestClient.of(next).keepAlive(lease).hasKeepAlive()).isTrue();
		assertThat(refusal(next).getMessage()).contains(next.address().toString());
	}

	/**
	 * Waits for a stable leader that is low on disk space. At first, each such leader
	 * tries to transfer leadership to another server.
	 */
	private JRaftClusterServer shortLeader() {
		return Awaitility.await()
			.atMost(TIMEOUT)
			.until(() -> this.cluster.servers().stream().filter(DiskShortageTests::leadsShort).findFirst().orElse(null),
					(leader) -> leader != null);
	}

	private static boolean leadsShort(JRaftClusterServer server) {
		return server.address().equals(server.view().leader()) && server.view().status() == ClusterStatus.READ_ONLY
				&& refusal(server).getMessage().chars().filter((letter) -> letter == ';').count() > 0;
	}

	private static Refusal refusal(JRaftClusterServer server) {
		CallReply reply = TestClient.await(TestClient.of(server).submit(TestClient.put("k", "refused")));
		return reply.getRefusal();
	}

}
