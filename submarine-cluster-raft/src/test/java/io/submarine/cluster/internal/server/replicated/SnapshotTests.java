package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

@Tag("server")
class SnapshotTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final int VALUE_BYTES = 64_000;

	private static final int ROUND_BYTES = 32 * VALUE_BYTES;

	private static final Command LARGE_PUT = TestClient.put("large", "v".repeat(VALUE_BYTES));

	/** Keeps the change feed short, because snapshots include the retained changes. */
	private static final Limits SHORT_FEED = DefaultLimits.limits().toBuilder().setFeedMaxBytes(1 << 17).build();

	private static final Consumer<TestSettings> SMALL_LOG = (settings) -> settings.limits(SHORT_FEED)
		.snapshots(new SnapshotPolicy.Triggers(Duration.ofHours(1), 4 << 20, 1_000_000));

	/**
	 * The size limit of the log with {@code SMALL_LOG} (80 MiB), plus room for a round of
	 * writes, snapshots and the zero padding at the ends of files.
	 */
	private static final long MAX_DISK_USAGE = 90L << 20;

	private final CompletableFuture<Void> snapshotsMayEnd = new CompletableFuture<>();

	@TempDir
	private Path root;

	private TestCluster cluster;

	@AfterEach
	void stop() {
		this.snapshotsMayEnd.complete(null);
		this.cluster.close();
	}

	private static long bytes(Path folder) {
		AtomicLong bytes = new AtomicLong();
		try {
			Files.walkFileTree(folder, new SimpleFileVisitor<>() {

				@Override
				public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
					bytes.addAndGet(attributes.size());
					return FileVisitResult.CONTINUE;
				}

				// Ignores files that the server deletes during the traversal.
				@Override
				public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
					if (failure instanceof NoSuchFileException) {
						return FileVisitResult.CONTINUE;
					}
					throw failure;
				}

				@Override
				public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) {
					return FileVisitResult.CONTINUE;
				}

			});
			return bytes.get();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static long snapshots(Path data) {
		try (Stream<Path> folders = Files.list(data.resolve("snapshot"))) {
			return folders.filter((folder) -> folder.getFileName().toString().startsWith("snapshot_")).count();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private Path data(JRaftClusterServer server) {
		return this.root.resolve("server-" + server.address().port());
	}

	private static void fill(JRaftClusterServer leader, int puts, int bytes) {
		String value = "v".repeat(bytes);
		CompletableFuture<?>[] replies = new CompletableFuture<?>[100];
		for (int i = 0; i < puts; i += replies.length) {
			for (int j = 0; j < replies.length; j++) {
				replies[j] = TestClient.of(leader).submit(TestClient.put("fill/" + (i + j) % 50, value));
			}
			TestClient.await(CompletableFuture.allOf(replies));
			for (CompletableFuture<?> reply : replies) {
				assertThat(((CallReply) reply.join()).hasCommand()).isTrue();
			}
		}
	}

	@Test
	void followerThatNeedsCompactedLogEntriesCatchesUpFromASnapshot() {
		this.cluster = new TestCluster(this.root, 3, TestCluster.STEADY).start();
		JRaftClusterServer away = this.cluster.followers().get(0);
		away.stop();
		JRaftClusterServer leader = this.cluster.leader();
		for (int i = 0; i < 3; i++) {
			fill(leader, 100, 100);
			TestClient.await(leader.takeSnapshot());
		}
		this.cluster.put("after", "snapshot");
		away.start();
		TestCluster.awaitStatus(away, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(away).read("after")).isEqualTo("snapshot");
		assertThat(TestClient.of(away).read("fill/7")).hasSize(100);
		Awaitility.await().until(() -> snapshots(data(away)) == 1);

		this.cluster.put("after", "download");
		assertThat(TestClient.of(away).read("after")).isEqualTo("download");
		TestClient.await(away.takeSnapshot());
		assertThat(snapshots(data(away))).as("snapshots after the downloaded one was replaced").isOne();
	}

	@Test
	void followerAcceptsARepeatedRequestForTheSnapshotThatItIsLoading() throws IOException {
		InjectedFaults faults = new InjectedFaults();
		this.cluster = new TestCluster(this.root, 3, TestCluster.STEADY
			.andThen((settings) -> settings.stallTimeout(Duration.ofMinutes(1)).customizeNodeOptions(faults::install)))
			.start();
		JRaftClusterServer away = this.cluster.followers().get(0);
		away.stop();
		JRaftClusterServer leader = this.cluster.leader();
		for (int i = 0; i < 3; i++) {
			this.cluster.put("key", "v" + i);
			TestClient.await(leader.takeSnapshot());
		}
		CompletableFuture<Object> response = new CompletableFuture<>();
		RpcContext caller = mock(RpcContext.class, (call) -> {
			response.complete(call.getArgument(0));
			return null;
		});
		faults.hang(away, "onSnapshotLoad");
		try {
			away.start();
			TestCluster.eventually().until(faults::isHanging);
			Node node = away.node();
			InstallSnapshotRequest repeated = InstallSnapshotRequest.newBuilder()
				.setGroupId(node.getGroupId())
				.setServerId(leader.node().getNodeId().getPeerId().toString())
				.setPeerId(node.getNodeId().getPeerId().toString())
				.setTerm(leader.view().term())
				.setMeta(SnapshotMeta.newBuilder()
					.setLastIncludedIndex(snapshotIndex(data(away)))
					.setLastIncludedTerm(leader.view().term()))
				.setUri("unused")
				.build();
			RaftServerService service = (RaftServerService) NodeManager.getInstance()
				.get(node.getGroupId(), node.getNodeId().getPeerId());
			assertThat(service.handleInstallSnapshot(repeated, new RpcRequestClosure(caller))).isNull();
		}
		finally {
			faults.heal();
		}
		assertThat(response).succeedsWithin(TIMEOUT);
		TestCluster.awaitStatus(away, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(away).read("key")).isEqualTo("v2");
	}

	private static long snapshotIndex(Path data) throws IOException {
		try (Stream<Path> folders = Files.list(data.resolve("snapshot"))) {
			return folders.map((folder) -> folder.getFileName().toString())
				.filter((name) -> name.startsWith("snapshot_"))
				.mapToLong((name) -> Long.parseLong(name.substring("snapshot_".length())))
				.max()
				.orElseThrow();
		}
	}

	@Test
	void serverStartsFromItsSnapshotAndTheLaterLog() {
		this.cluster = new TestCluster(this.root, 1).start();
		JRaftClusterServer server = this.cluster.leader();
		TestClient.of(server).apply(TestClient.put("before", "1"));
		TestClient.await(server.takeSnapshot());
		TestClient.of(server).apply(TestClient.put("behind", "2"));
		long revision = server.view().revision();
		server.stop();
		this.cluster.start();
		assertThat(TestClient.of(server).read("before")).isEqualTo("1");
		assertThat(TestClient.of(server).read("behind")).isEqualTo("2");
		assertThat(server.view().revision()).isEqualTo(revision);
	}

	@Test
	void gracefulShutdownWritesASnapshotInsteadOfLeavingManyCommandsToReplay() {
		this.cluster = new TestCluster(this.root, 1).start();
		JRaftClusterServer server = this.cluster.leader();
		// The server counts commands only after it has replied, so the threshold of 1,000
		// must be reached before the last reply.
		fill(server, 2000, 10);
		assertThat(snapshots(data(server))).isZero();
		server.stop();
		assertThat(snapshots(data(server))).isOne();
		this.cluster.start();
		assertThat(TestClient.of(server).read("fill/7")).hasSize(10);
	}

	@Test
	void serverThatHasReplayedManyCommandsWritesASnapshotWithoutFurtherWrites() {
		List<ServerAddress> address = Addresses.onLoopback(1);
		this.cluster = new TestCluster(this.root, address, SMALL_LOG, TransportSettings.DEFAULT).start();
		fill(this.cluster.leader(), 10_000, 10);
		this.cluster.close();
		Path data = data(this.cluster.first());
		assertThat(snapshots(data)).isZero();
		this.cluster = new TestCluster(this.root, address, TestCluster.STEADY, TransportSettings.DEFAULT).start();
		Awaitility.await().atMost(TIMEOUT).until(() -> snapshots(data) == 1);
	}

	@Test
	void diskUsageIsLimitedUnderEndlessWrites() {
		this.cluster = new TestCluster(this.root, 1, SMALL_LOG).start();
		JRaftClusterServer server = this.cluster.leader();
		AtomicLong maximum = new AtomicLong();
		for (long written = 0; written < 2 * MAX_DISK_USAGE; written += ROUND_BYTES) {
			Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> {
				maximum.accumulateAndGet(bytes(data(server)), Math::max);
				return writeRound(server) == null;
			});
		}
		assertThat(maximum).hasValueLessThan(MAX_DISK_USAGE);
		// The previous snapshot is deleted when the new one is complete.
		Awaitility.await().until(() -> snapshots(data(server)) == 1);
	}

	@Test
	void leaderWithAFullLogRejectsWritesUntilItsSnapshotCompletes() {
		this.cluster = new TestCluster(this.root, 1, SMALL_LOG).start();
		JRaftClusterServer server = this.cluster.leader();
		holdSnapshots(server);
		Refusal refusal = null;
		for (long written = 0; refusal == null && written < 2 * MAX_DISK_USAGE; written += ROUND_BYTES) {
			refusal = writeRound(server);
		}
		assertThat(bytes(data(server))).isLessThan(MAX_DISK_USAGE);
		assertThat(refusal.getMessage()).contains("has reached its size limit",
				"submarine.cluster.server.snapshot-log-size");
		this.snapshotsMayEnd.complete(null);
		Awaitility.await().atMost(TIMEOUT).until(() -> writeRound(server) == null);
	}

	@Test
	void followerReportsAFullLogWhileItsSnapshotHangsAndCatchesUpAfterwards() {
		this.cluster = new TestCluster(this.root, 3, SMALL_LOG.andThen(TestCluster.STEADY)).start();
		JRaftClusterServer slow = this.cluster.followers().get(0);
		holdSnapshots(slow);
		// Wait for the follower after each round. If it lagged, it would receive the
		// leader's snapshot.
		while (slow.view().status() == ClusterStatus.AVAILABLE) {
			Awaitility.await()
				.atMost(TIMEOUT)
				.pollDelay(Duration.ZERO)
				.until(() -> writeRound(this.cluster.leader()) == null);
			long revision = this.cluster.leader().view().revision();
			Awaitility.await()
				.atMost(TIMEOUT)
				.pollDelay(Duration.ZERO)
				.pollInterval(Duration.ofMillis(5))
				.until(slow::view, (view) -> view.revision() == revision || view.status() != ClusterStatus.AVAILABLE);
			assertThat(bytes(data(slow))).isLessThan(MAX_DISK_USAGE);
		}
		assertThat(slow.view().detail()).contains("has reached its size limit");
		this.cluster.put("after", "the limit");
		this.snapshotsMayEnd.complete(null);
		TestCluster.awaitStatus(slow, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(slow).read("after")).isEqualTo("the limit");
	}

	@Test
	void clusterAcceptsWritesAgainAfterAllServersStartWithAFullLog() {
		AtomicLong logBytes = new AtomicLong(1L << 40);
		List<ServerAddress> addresses = Addresses.onLoopback(2);
		Consumer<TestSettings> settings = (builder) -> builder.limits(SHORT_FEED)
			.snapshots(new SnapshotPolicy.Triggers(Duration.ofHours(1), logBytes.get(), 1_000_000));
		this.cluster = new TestCluster(this.root, addresses, settings.andThen(TestCluster.STEADY),
				TransportSettings.DEFAULT)
			.start();
		for (long written = 0; written < MAX_DISK_USAGE; written += ROUND_BYTES) {
			assertThat(writeRound(this.cluster.leader())).isNull();
		}
		this.cluster.close();
		logBytes.set(1 << 20);
		this.cluster = new TestCluster(this.root, addresses, settings, TransportSettings.DEFAULT).start();
		Awaitility.await().atMost(TIMEOUT).until(() -> writeRound(this.cluster.leader()) == null);
	}

	private void holdSnapshots(JRaftClusterServer server) {
		server.observe(new ServerObserver() {

			@Override
			public void snapshotWritten(long nanos) {
				SnapshotTests.this.snapshotsMayEnd.join();
			}

		});
	}

	/**
	 * Submits a round of large writes and returns the first rejection, or null. Asserts
	 * that all rejections are retryable.
	 */
	private static @Nullable Refusal writeRound(JRaftClusterServer leader) {
		List<CompletableFuture<CallReply>> replies = Stream.generate(() -> TestClient.of(leader).submit(LARGE_PUT))
			.limit(ROUND_BYTES / VALUE_BYTES)
			.toList();
		List<Refusal> refusals = replies.stream()
			.map(TestClient::await)
			.filter(CallReply::hasRefusal)
			.map(CallReply::getRefusal)
			.toList();
		assertThat(refusals).allMatch((refusal) -> refusal.getCode() == Refusal.Code.UNAVAILABLE);
		return refusals.isEmpty() ? null : refusals.get(0);
	}

	@Test
	void snapshotIsTakenWhenTheCountThresholdOrTheTimeIntervalIsReached() {
		this.cluster = new TestCluster(this.root, 1,
				(settings) -> settings.snapshots(new SnapshotPolicy.Triggers(Duration.ofHours(1), 1 << 30, 10)))
			.start();
		JRaftClusterServer server = this.cluster.leader();
		for (int i = 0; i < 12; i++) {
			TestClient.of(server).apply(TestClient.put("counted", "v" + i));
		}
		Awaitility.await().until(() -> snapshots(data(server)) == 1);
		this.cluster.close();
		this.cluster = new TestCluster(this.root.resolve("timed"), 1,
				(settings) -> settings.snapshots(new SnapshotPolicy.Triggers(Duration.ofMillis(100), 1 << 30, 1 << 30)))
			.start();
		TestClient.of(this.cluster.leader()).apply(TestClient.put("timed", "v"));
		Path timed = this.root.resolve("timed/server-" + this.cluster.leader().address().port());
		Awaitility.await().until(() -> snapshots(timed) == 1);
	}

	@Test
	void configuredValueSizeLimitIsEnforcedBeforeAndAfterAClusterRestart() {
		Limits limits = DefaultLimits.limits().toBuilder().setMaxValueBytes(100).build();
		this.cluster = new TestCluster(this.root, 3,
				(settings) -> settings.limits(limits).electionTimeout(Duration.ofSeconds(2)))
			.start();
		JRaftClusterServer leader = this.cluster.leader();
		Awaitility.await()
			.until(() -> TestClient.await(TestClient.of(leader).submit(TestClient.put("long", "v".repeat(101))))
				.getCommand()
				.hasFailure());
		this.cluster.servers().forEach(JRaftClusterServer::stop);
		this.cluster.start();
		assertThat(
				TestClient.await(TestClient.of(this.cluster.leader()).submit(TestClient.put("long", "v".repeat(101))))
					.getCommand()
					.getFailure()
					.getBound())
			.isEqualTo(100);
	}

	/**
	 * The reply is sent on the thread that applies the log, so the test can block that
	 * thread in the callback.
	 */
	@Test
	void takeSnapshotDoesNotCompleteWhileAnAcknowledgedWriteIsStillBeingApplied() {
		this.cluster = new TestCluster(this.root, 1).start();
		JRaftClusterServer server = this.cluster.leader();
		TestClient.await(server.takeSnapshot());
		CompletableFuture<CompletableFuture<Void>> snapshot = new CompletableFuture<>();
		CallRequest put = CallRequest.newBuilder().setId(1).setCommand(TestClient.put("answered", "v")).build();
		server.local().call(put, new ReplyReceiver() {

			@Override
			public void onReply(CallReply reply) {
				CompletableFuture<Void> taken = server.takeSnapshot();
				LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
				snapshot
					.complete(taken.isDone() ? CompletableFuture.failedFuture(new AssertionError("too early")) : taken);
			}

			@Override
			public void onFailure(LinkException failure) {
				snapshot.completeExceptionally(failure);
			}

		});
		TestClient.await(TestClient.await(snapshot));
	}

	@Test
	void errorDuringASnapshotFailsThatSnapshot() {
		this.cluster = new TestCluster(this.root, 1).start();
		JRaftClusterServer server = this.cluster.leader();
		this.cluster.put("key", "value");
		server.observe(new ServerObserver() {

			@Override
			public void snapshotWritten(long nanos) {
				throw new StackOverflowError("planted");
			}

		});
		assertThat(server.takeSnapshot()).failsWithin(TestCluster.TIMEOUT)
			.withThrowableThat()
			.withMessageContaining("the snapshot was aborted");
	}

}
