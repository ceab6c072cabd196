package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class ServerChangeFeedTests {

	private static TestCluster cluster;

	private final List<Runnable> cancellations = new ArrayList<>();

	@BeforeAll
	static void start(@TempDir Path root) {
		cluster = new TestCluster(root, 3, TestCluster.STEADY).start();
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	// Cancels the readers, because they could otherwise evict a shared chunk that a later
	// test relies on.
	@AfterEach
	void cancelReaders() {
		this.cancellations.forEach(Runnable::run);
	}

	private TestReader open(JRaftClusterServer server, String prefix, long fromRevision) {
		TestReader reader = TestReader.open(server, prefix, fromRevision);
		this.cancellations.add(reader::cancel);
		return reader;
	}

	private TestReader openSlow(JRaftClusterServer server, String prefix, long fromRevision) {
		TestReader reader = TestReader.openSlow(server, prefix, fromRevision);
		this.cancellations.add(reader::cancel);
		return reader;
	}

	private static long put(String key) {
		return cluster.put(key, "v").getRevision();
	}

	@Test
	void readersOfEveryServerSeeTheSameOrder() {
		List<TestReader> readers = cluster.servers().stream().map((server) -> open(server, "order/", 1)).toList();
		List<String> keys = IntStream.range(0, 100).mapToObj((i) -> "order/" + i).toList();
		keys.forEach(ServerChangeFeedTests::put);
		Awaitility.await()
			.untilAsserted(() -> assertThat(readers)
				.allSatisfy((reader) -> assertThat(reader.keys()).containsExactlyElementsOf(keys)));
	}

	@Test
	void readerWithoutAStartRevisionSkipsPreviouslyAcknowledgedWrites() {
		put("now/before");
		TestReader reader = open(cluster.followers().get(0), "now/", 0);
		Awaitility.await().until(() -> !reader.chunks().isEmpty());
		put("now/after");
		Awaitility.await().until(() -> !reader.items().isEmpty());
		assertThat(reader.keys()).containsExactly("now/after");
	}

	@Test
	void serverSendsChangesOnlyWhenTheReaderRequestsMore() {
		long first = put("slow/0");
		TestReader reader = openSlow(cluster.leader(), "slow/", first);
		put("slow/1");
		assertThat(reader.chunks()).isEmpty();
		reader.ask(1);
		Awaitility.await().until(() -> reader.keys().equals(List.of("slow/0", "slow/1")));
		put("slow/2");
		put("slow/3");
		assertThat(reader.chunks()).hasSize(1);
		reader.ask(1);
		Awaitility.await().until(() -> reader.keys().size() == 4);
		assertThat(reader.chunks()).hasSize(2);
	}

	@Test
	void readerResumesFromItsLastRevisionOnAnotherServer() {
		long first = put("resume/0");
		TestReader one = open(cluster.servers().get(0), "resume/", first);
		Awaitility.await().until(() -> one.keys().contains("resume/0"));
		one.cancel();
		put("resume/1");
		TestReader two = open(cluster.servers().get(1), "resume/",
				one.chunks().get(one.chunks().size() - 1).getReadTo() + 1);
		Awaitility.await().until(() -> !two.items().isEmpty());
		assertThat(two.keys()).containsExactly("resume/1");
	}

	@Test
	void feedPositionAdvancesEvenIfNoChangeMatchesTheReadersFilter() {
		TestReader reader = open(cluster.leader(), "no/such/key/", 1);
		TestClient leader = TestClient.of(cluster.leader());
		for (int i = 0; i < 1100; i++) {
			leader.apply(TestClient.put("busy/" + i % 10, "v"));
		}
		Awaitility.await().until(() -> reader.chunks().size() >= 2);
		assertThat(reader.items()).isEmpty();
		assertThat(reader.chunks().get(1).getReadTo()).isGreaterThanOrEqualTo(1000);
	}

	@Test
	void manyReadersReceiveAChangeSoonAfterItsAcknowledgement() {
		List<TestReader> readers = IntStream.range(0, 100).mapToObj((i) -> open(cluster.leader(), "many/", 0)).toList();
		Awaitility.await().until(() -> readers.stream().noneMatch((reader) -> reader.chunks().isEmpty()));
		List<Duration> delays = new ArrayList<>();
		for (int i = 0; i < 9; i++) {
			String key = "many/" + i;
			put(key);
			long acknowledged = System.nanoTime();
			Awaitility.await()
				.pollInterval(Duration.ofMillis(1))
				.until(() -> readers.stream().allMatch((reader) -> reader.keys().contains(key)));
			delays.add(Duration.ofNanos(System.nanoTime() - acknowledged));
		}
		// The delay is about a millisecond on an idle machine. We use the median so that
		// a JVM pause does not fail the test.
		assertThat(delays.stream().sorted().toList().get(4)).isLessThan(Duration.ofMillis(500));
	}

	@Test
	void readersWithTheSameFilterAndPositionShareAChunk() {
		long first = put("shared/0");
		List<TestReader> same = List.of(pausedAfterFirstChunk("shared/", first),
				pausedAfterFirstChunk("shared/", first));
		TestReader otherFilter = pausedAfterFirstChunk("shared/2", first);
		put("shared/1");
		TestReader otherPosition = pausedAfterFirstChunk("shared/", first);
		put("shared/2");
		for (TestReader reader : List.of(same.get(0), same.get(1), otherFilter, otherPosition)) {
			reader.ask(1);
			Awaitility.await().until(() -> reader.chunks().size() == 2);
		}
		assertThat(same.get(1).chunks().get(1)).isSameAs(same.get(0).chunks().get(1));
		assertThat(same.get(1).keys()).containsExactly("shared/0", "shared/1", "shared/2");
		assertThat(otherPosition.keys()).containsExactly("shared/0", "shared/1", "shared/2");
		assertThat(otherFilter.keys()).containsExactly("shared/2");
	}

	private TestReader pausedAfterFirstChunk(String prefix, long fromRevision) {
		TestReader reader = openSlow(cluster.leader(), prefix, fromRevision);
		reader.ask(1);
		Awaitility.await().until(() -> reader.chunks().size() == 1);
		return reader;
	}

	@Test
	void readCompletesWhileFeedReadersBlockTheStreamThreads() throws InterruptedException {
		CountDownLatch busy = new CountDownLatch(2);
		CompletableFuture<Void> done = new CompletableFuture<>();
		long revision = put("occupied/0");
		try {
			for (int i = 0; i < 2; i++) {
				StreamCall feed = cluster.leader()
					.local()
					.feed(FeedRequest.newBuilder().setFromRevision(revision).build(), blocking(busy, done));
				this.cancellations.add(feed::cancel);
				feed.request(1);
			}
			busy.await();
			CompletableFuture<CallReply> waiting = TestClient.of(cluster.leader())
				.send(CallRequest.newBuilder()
					.setQuery(TestClient.get("occupied/1", Query.Consistency.LOCAL)
						.getQueryBuilder()
						.setMinRevision(revision + 1)));
			put("occupied/1");
			assertThat(TestClient.await(waiting).hasQuery()).isTrue();
		}
		finally {
			done.complete(null);
		}
	}

	private static StreamReceiver<FeedChunk> blocking(CountDownLatch busy, CompletableFuture<Void> done) {
		return new StreamReceiver<>() {

			@Override
			public void onNext(FeedChunk part) {
				busy.countDown();
				done.join();
			}

			@Override
			public void onEnd() {
			}

			@Override
			public void onFailure(LinkException failure) {
				throw failure;
			}

		};
	}

	@Test
	void slowScanReadsASingleRevision() {
		IntStream.range(0, 10).forEach((i) -> put("scan/" + i));
		List<ScanPage> pages = new ArrayList<>();
		boolean[] ended = new boolean[1];
		StreamCall scan = cluster.followers()
			.get(0)
			.local()
			.scan(ScanRequest.newBuilder()
				.setConsistency(Query.Consistency.LINEARIZABLE)
				.setPrefix("scan/")
				.setPageSize(4)
				.build(), new StreamReceiver<>() {

					@Override
					public void onNext(ScanPage part) {
						synchronized (pages) {
							pages.add(part);
						}
					}

					@Override
					public void onEnd() {
						synchronized (pages) {
							ended[0] = true;
						}
					}

					@Override
					public void onFailure(LinkException failure) {
						throw failure;
					}

				});
		scan.request(1);
		Awaitility.await().until(() -> size(pages) == 1);
		put("scan/later");
		scan.request(5);
		Awaitility.await().until(() -> size(pages) == 3);
		synchronized (pages) {
			assertThat(pages).extracting(ScanPage::getRevision).containsOnly(pages.get(0).getRevision());
			assertThat(pages.stream().mapToInt(ScanPage::getEntriesCount).sum()).isEqualTo(10);
		}
		Awaitility.await().until(() -> {
			synchronized (pages) {
				return ended[0];
			}
		});
	}

	private static int size(List<ScanPage> pages) {
		synchronized (pages) {
			return pages.size();
		}
	}

}
