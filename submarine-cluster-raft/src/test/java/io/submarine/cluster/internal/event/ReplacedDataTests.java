package io.submarine.cluster.internal.event;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.retry.RetryQueueSettings;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.member.LivingMember;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.replicated.DroppableLinks;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.testing.Addresses;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.util.FileSystemUtils;
import org.springframework.util.backoff.FixedBackOff;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests instances that keep running while their server restarts with an empty data
 * directory.
 */
@Tag("server")
class ReplacedDataTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final ServerAddress CUT_OFF = new ServerAddress("cut-off", 1);

	@TempDir
	private Path root;

	private final List<ServerAddress> addresses = Addresses.onLoopback(1);

	private final DroppableLinks links = new DroppableLinks();

	private final Deque<AutoCloseable> open = new ArrayDeque<>();

	private JRaftClusterServer server;

	@BeforeEach
	void start() {
		this.server = closing(new TestCluster(this.root.resolve("data"), this.addresses, (settings) -> {
		}, TransportSettings.DEFAULT)).first();
		this.server.start();
	}

	@AfterEach
	void stop() throws Exception {
		this.links.heal();
		for (AutoCloseable each : this.open) {
			each.close();
		}
	}

	private <T extends AutoCloseable> T closing(T closeable) {
		this.open.push(closeable);
		return closeable;
	}

	private void replaceData() throws IOException {
		this.server.stop();
		FileSystemUtils.deleteRecursively(this.root.resolve("data"));
		this.server.start();
	}

	private RoutedClusterClient client(String name, LocalServer local) {
		NetworkConnector connector = closing(new NetworkConnector(TestCluster.NAME, name,
				this.links.of(new ServerAddress(name, 1), TransportSettings.DEFAULT)));
		RoutedClusterClient client = closing(new RoutedClusterClient(new ClientSettings(TestCluster.NAME,
				TestCluster.NAME, name, this.addresses, LIMIT, LIMIT, 1024, ClientSettings.STATUS_INTERVAL,
				ClientSettings.MAX_BACK_OFF, 3, new RetryQueueSettings(100, 1 << 20, LIMIT), true), connector, local));
		client.start();
		return client;
	}

	private static ClusterMetadataTemplate metadata(RoutedClusterClient client) {
		return MetadataTemplates.of(client, new JsonMetadataSerializer(), LIMIT);
	}

	private static void addRevisions(ClusterMetadataTemplate metadata, int count) {
		IntStream.range(0, count)
			.mapToObj((i) -> metadata.async().put("filler", i))
			.toList()
			.forEach(CompletableFuture::join);
	}

	@ParameterizedTest
	@CsvSource({ "200, 0", "0, 200" })
	void runningClientsResynchronizeAfterTheServerRestartsWithAnEmptyDataDirectory(int oldRevisions, int newRevisions)
			throws IOException {
		// Restart the server, so that the old data has a higher term than the new data.
		TestListeners.await().until(() -> this.server.view().status() == ClusterStatus.AVAILABLE);
		this.server.stop();
		this.server.start();
		try (RoutedClusterClient first = client("first", null)) {
			metadata(first).put("notes/both", "old");
			metadata(first).put("notes/old", "old");
			addRevisions(metadata(first), oldRevisions);
		}
		Application cutOff = new Application(CUT_OFF.host(), null);
		List<Application> applications = List.of(cutOff, new Application("outside", null),
				new Application("inside", this.server.local()));
		this.links.isolate(CUT_OFF);
		CompletableFuture<?> inFlight = cutOff.metadata.async().put("notes/in-flight", "old");

		replaceData();
		RoutedClusterClient stranger = client("stranger", null);
		metadata(stranger).put("notes/both", "new");
		addRevisions(metadata(stranger), newRevisions);
		List<Long> strangersLeases = IntStream.range(0, 20)
			.mapToObj((i) -> metadata(stranger).leases().grant(LIMIT))
			.toList();
		this.links.heal();

		applications.forEach(Application::awaitChange);
		assertThat(inFlight).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(OutcomeUnknownException.class);
		TestListeners.publisher(stranger, TestListeners.codec(), "stranger").publish(new Note("later"));
		metadata(stranger).put("notes/later", "new");
		for (Application application : applications) {
			application.assertReadsNewData();
			application.assertWritesNewData();
			assertThat(strangersLeases).allMatch((id) -> id > application.lease.id() && id < 1L << 53);
		}
	}

	@Test
	void lockAcquiredAfterADataWipeHasAHigherFencingTokenAndADifferentKey() throws IOException {
		ClusterLock old;
		try (RoutedClusterClient client = client("old", null)) {
			old = lock(client, "x");
		}
		replaceData();
		ClusterLock present = lock(client("new", null), "x");
		assertThat(present.token()).isGreaterThan(old.token());
		assertThat(present.key()).isNotEqualTo(old.key());
	}

	private static ClusterLock lock(RoutedClusterClient client, String name) {
		return new TicketLocks(client, () -> "me", Duration.ofHours(1), LIMIT, (event) -> {
		}).acquire(name);
	}

	@Test
	void watchFromARevisionAheadOfTheClusterReportsAGapAndContinues() {
		ClusterMetadataTemplate metadata = metadata(client("new", null));
		Copy copy = new Copy();
		Watch watch = closing(metadata.watch("notes/", String.class, copy, WatchOptions.after(500)));
		TestListeners.await().until(() -> copy.gaps.equals(List.of(new FeedGap(1, 0, FeedGap.Cause.DATA_REPLACED))));
		long revision = metadata.put("notes/a", "new").modRevision();
		TestListeners.await().until(() -> watch.revision() == revision);
		assertThat(copy.entries).containsOnlyKeys("notes/a");
	}

	@Test
	void watchFromARevisionOfWipedDataReportsAGap() throws IOException {
		long old;
		try (RoutedClusterClient client = client("old", null)) {
			old = metadata(client).put("notes/a", "old").modRevision();
		}
		replaceData();
		ClusterMetadataTemplate metadata = metadata(client("new", null));
		metadata.put("notes/b", "new");
		Copy copy = new Copy();
		closing(metadata.watch("notes/", String.class, copy, WatchOptions.after(old)));
		TestListeners.await().until(() -> !copy.gaps.isEmpty());
		assertThat(copy.gaps).extracting(FeedGap::cause).containsExactly(FeedGap.Cause.DATA_REPLACED);
	}

	/**
	 * An instance that uses watches, listeners, a lease, a lock, the member directory and
	 * the retry queue.
	 */
	private final class Application {

		private final String name;

		private final RoutedClusterClient client;

		private final ClusterMetadataTemplate metadata;

		private final Copy copy = new Copy();

		private final Copy changes = new Copy();

		private final RecordingHandler running = new RecordingHandler();

		private final RecordingHandler restarted = new RecordingHandler();

		private final ClusterLease lease;

		private final CompletableFuture<Void> lost = new CompletableFuture<>();

		private final LivingMember member;

		private final long incarnation;

		private final FeedClusterMembers directory;

		private final FeedClusterMembers stoppedDirectory;

		private final ClusterLock lock;

		Application(String name, LocalServer local) {
			this.name = name;
			this.client = client(name, local);
			this.metadata = metadata(this.client);
			closing(this.metadata.watch("notes/", String.class, this.copy));
			closing(this.metadata.watch("notes/", String.class, this.changes, WatchOptions.fromNow()));
			listen("running", this.running);
			listen("restarted", this.restarted).stop();
			this.lease = this.metadata.leases().hold(Duration.ofHours(1));
			this.lease.onLost(() -> this.lost.complete(null));
			this.member = closing(LivingMember.of(this.client, MemberRecord.client(name).build(Map.of())));
			this.incarnation = this.member.leaseId();
			this.directory = directory();
			this.stoppedDirectory = directory();
			this.stoppedDirectory.stop();
			this.lock = lock(this.client, name);
			assertThat(this.metadata.submit(name, "old")).succeedsWithin(LIMIT);
		}

		private FeedClusterMembers directory() {
			FeedClusterMembers members = new FeedClusterMembers(this.client, () -> this.name, LIMIT, LIMIT);
			ReplacedDataTests.this.open.push(members::stop);
			assertThat(members.await(this.name, LIMIT)).isPresent();
			return members;
		}

		private ListenerContainer listen(String id, RecordingHandler handler) {
			ClusterEventTemplate events = new ClusterEventTemplate(this.client, TestListeners.codec(), () -> this.name,
					ClusterMember.Kind.SERVER, ReplacedDataTests.this.root.resolve(this.name),
					new ClusterEventTemplate.Settings(new FixedBackOff(1, 2), LIMIT, false, LIMIT,
							ObservationRegistry.NOOP));
			ListenerContainer container = new ListenerContainer(id, events, handler.forPayloads(Note.class),
					new ListenerContainer.Options(true, true, true));
			ReplacedDataTests.this.open.push(container::stop);
			return TestListeners.start(container);
		}

		private List<List<FeedGap>> gaps() {
			return List.of(this.changes.gaps, this.running.gaps, this.restarted.gaps);
		}

		void awaitChange() {
			this.stoppedDirectory.start();
			assertThat(this.lost).as(this.name).succeedsWithin(LIMIT);
			listen("restarted", this.restarted);
			TestListeners.await()
				.until(() -> gaps().stream().noneMatch(List::isEmpty) && this.member.leaseId() > this.incarnation);
		}

		void assertReadsNewData() {
			TestListeners.await().untilAsserted(() -> {
				assertThat(this.copy.entries).isEqualTo(Map.of("notes/both", "new", "notes/later", "new"));
				assertThat(this.changes.entries).containsKey("notes/later");
				assertThat(this.running.notes()).containsExactly("later");
				assertThat(this.restarted.notes()).containsExactly("later");
				for (FeedClusterMembers members : List.of(this.directory, this.stoppedDirectory)) {
					assertThat(members.list()).hasSize(3).allMatch((each) -> each.incarnation() > this.incarnation);
				}
			});
			assertThat(gaps())
				.allSatisfy((gaps) -> assertThat(gaps).extracting(FeedGap::fromRevision).containsExactly(1L));
			assertThat(this.client.view().revision())
				.isLessThanOrEqualTo(ReplacedDataTests.this.server.view().revision());
			assertThat(this.client.view().term()).isEqualTo(ReplacedDataTests.this.server.view().term());
		}

		void assertWritesNewData() {
			assertThat(this.lease.isHeld()).isFalse();
			assertThat(this.client.keepAlive(List.of(this.lease.id(), this.incarnation), LIMIT).join())
				.containsOnly(0L);
			assertThat(this.lock.isHeld()).isFalse();
			assertThat(this.metadata.submit(this.name, "new")).succeedsWithin(LIMIT);
			assertThat(this.metadata.get(this.name, String.class, ReadOptions.local())).contains("new");
		}

	}

	private static final class Copy implements WatchListener<MetadataChange<String>> {

		private final Map<String, String> entries = new ConcurrentHashMap<>();

		private final List<FeedGap> gaps = new CopyOnWriteArrayList<>();

		@Override
		public void onNext(MetadataChange<String> change) {
			this.entries.compute(change.key(), (key, before) -> change.value().orElse(null));
		}

		@Override
		public void onGap(FeedGap gap) {
			this.gaps.add(gap);
		}

	}

}
