package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.Gap;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the shared feed with a remote server of a server list, and with the local server
 * of database mode, whose revisions have gaps.
 */
class SharedFeedTests {

	private static final String LARGE = "x".repeat(60_000);

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final Random random = new Random(1);

	private FeedServerModel server;

	private SharedFeed feed;

	private boolean local;

	private int wanted;

	private void start(boolean database, int retained) {
		this.local = database;
		this.server = new FeedServerModel(this.time.newLoop("server"), database, retained,
				() -> 1 + this.random.nextInt(2_000_000));
		this.feed = new SharedFeed(new ClientThread(this.time.newLoop("client")), () -> this.local, this.server::feed,
				() -> this.wanted++);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void readersShareOneStreamThatClosesWithTheLastReader(boolean database) {
		start(database, 10_000);
		List<Reader> readers = new ArrayList<>();
		for (int i = 0; i < 1000; i++) {
			readers.add(new Reader(now("k/" + i), true));
			put("other", "v");
			this.time.advance(Duration.ofMillis(1));
		}
		settle();
		assertThat(this.server.open).hasSize(1);
		readers.forEach((reader) -> reader.chunks.clear());
		put("k/123", "v");
		settle();
		assertThat(readers).filteredOn((reader) -> !reader.chunks.isEmpty()).containsExactly(readers.get(123));
		assertThat(readers).allMatch((reader) -> reader.call.skippedTo() == this.server.state.revision());
		readers.forEach((reader) -> reader.call.cancel());
		settle();
		assertThat(this.server.open).isEmpty();
	}

	@Test
	void newReadersStayBelowTheCancellationLimitOfTheConnection() {
		start(false, 10_000);
		for (int i = 0; i < 1000; i++) {
			// No key is a prefix of another, so each reader changes the filter.
			String key = "k/" + (1000 + i);
			new Reader(now(key), true);
			put(key, "v");
			this.time.advance(RequestLimits.CANCELLATION_WINDOW.dividedBy(1000));
		}
		assertThat(this.server.requests).hasSizeLessThan(RequestLimits.CANCELLATIONS);
	}

	@Test
	void localServerIsToldOnlyAboutChangesThatAReaderWants() {
		start(true, 10_000);
		new Reader(now("watched/"));
		settle();
		put("other/a", "v");
		settle();
		assertThat(this.wanted).isZero();
		put("watched/a", "v");
		settle();
		assertThat(this.wanted).isOne();
	}

	@Test
	void remoteServerSendsOnlyWhatIsStillWatched() {
		start(false, 10_000);
		Reader small = new Reader(now("small"));
		Reader large = new Reader(now("large"));
		settle();
		large.call.cancel();
		for (int i = 0; i < 10; i++) {
			put("large", LARGE);
			put("unwatched", LARGE);
			settle();
		}
		put("small", "v");
		settle();
		assertThat(small.revisions()).containsExactly(21L);
		assertThat(this.server.bytesSent).isLessThan(2L * LARGE.length());
	}

	@Test
	void oversizedFilterIsShortenedWithoutLosingAKey() {
		start(false, 10_000);
		List<String> keys = IntStream.range(0, 3000).mapToObj((i) -> i + "\uD83D\uDE00".repeat(120)).toList();
		keys.forEach((key) -> new Reader(now(key), true));
		settle();
		for (FeedRequest request : this.server.requests) {
			assertThat(String.join("", request.getPrefixesList()))
				.hasSizeLessThanOrEqualTo(FeedGroup.MAX_FILTER_LENGTH);
			assertThat(request.getPrefixesList()).noneMatch((prefix) -> prefix.endsWith("\uD83D"));
			assertThat(new FeedSelector(request).covers(FeedRequest.newBuilder().addAllPrefixes(keys).build()))
				.isTrue();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void blockedReadersHoldLimitedMemoryAndDelayNobody(boolean database) {
		start(database, 10_000);
		List<Reader> blocked = IntStream.range(0, 40).mapToObj((i) -> new Reader(now("k"))).toList();
		Reader quick = new Reader(now("k"));
		settle();
		blocked.forEach((reader) -> reader.blocked = true);
		for (int i = 1; i <= 100; i++) {
			put("k", LARGE);
			this.time.advance(Duration.ofMillis(2));
			assertThat(quick.revisions()).hasSize(i);
		}
		assertThat(this.feed.queuedBytes).isLessThan(FeedReader.MAX_QUEUED_BY_ALL + 41L * LARGE.length());
		blocked.forEach(Reader::unblock);
		settle();
		assertThat(blocked).allMatch((reader) -> reader.revisions().equals(quick.revisions()));
		assertThat(this.server.open).hasSize(1);
		assertThat(this.feed.queuedBytes).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void replayDelaysNeitherCurrentNorNewReaders(boolean database) {
		start(database, 10_000);
		IntStream.range(0, 3000).forEach((i) -> put("k", "v"));
		Reader old = new Reader(now("k").toBuilder().setFromRevision(1).build());
		Reader current = new Reader(now("k"));
		this.time.advance(Duration.ofMillis(10));
		Reader added = new Reader(now(""));
		put("k", "v");
		this.time.advance(Duration.ofMillis(10));
		assertThat(current.revisions()).containsExactly(this.server.state.revision());
		assertThat(added.revisions()).containsExactly(this.server.state.revision());
		assertThat(old.revisions()).hasSizeLessThan(1000);
		settle();
		assertThat(old.revisions()).hasSize(3001).isSorted();
		assertThat(this.server.open).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void onlyReadersAtUnknownPositionsAreToldThatTheDataWasReplaced(boolean database) {
		start(database, 10_000);
		put("k", "v");
		Reader valid = new Reader(now("k"));
		Reader future = new Reader(now("k").toBuilder().setFromRevision(this.server.state.revision() + 2).build());
		Reader foreign = new Reader(now("k").toBuilder().setFromHistory(8).build());
		settle();
		put("k", "v");
		settle();
		assertThat(valid.gaps()).isEmpty();
		assertThat(List.of(future, foreign))
			.allSatisfy((reader) -> assertThat(reader.gaps()).singleElement().matches(Gap::getReplaced));
		assertThat(List.of(valid, future, foreign))
			.allMatch((reader) -> reader.revisions().equals(List.of(this.server.state.revision())));
	}

	@Test
	void positionThatARestoreHasRemovedIsNoticedAmongValidPositions() {
		start(true, 10_000);
		put("k", "v");
		ClusterState dump = this.server.state;
		FeedRequest kept = now("k");
		put("k", "v");
		FeedRequest removed = now("k");
		this.server.state = dump;
		put("k", "v");
		Reader valid = new Reader(kept);
		Reader invalid = new Reader(removed);
		settle();
		assertThat(valid.gaps()).isEmpty();
		assertThat(valid.revisions()).containsExactly(3000L);
		assertThat(invalid.gaps()).singleElement().matches(Gap::getReplaced);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void everyReaderIsToldOnceWhenTheDataIsReplaced(boolean database) {
		start(database, 10_000);
		ClusterState empty = this.server.state;
		List<Reader> readers = List.of(new Reader(now("k")), new Reader(now("k")), new Reader(now("idle")));
		settle();
		readers.get(0).blocked = true;
		for (int i = 0; i < 30; i++) {
			put("k", LARGE);
			settle();
		}
		this.server.state = empty;
		this.server.history = 8;
		this.server.reconnect();
		readers.get(0).unblock();
		settle();
		assertThat(readers).allSatisfy((reader) -> {
			assertThat(reader.gaps()).singleElement().matches(Gap::getReplaced);
			assertThat(reader.chunks.get(reader.chunks.size() - 1).getHistory()).isEqualTo(8);
			assertThat(reader.call.skippedTo()).isZero();
		});
		assertThat(this.server.open).hasSize(1);
	}

	@Test
	void idleReaderOfEventsLearnsItsPositionEveryThousandChanges() {
		start(true, 10_000);
		Reader events = new Reader(now("k").toBuilder().clearPrefixes().setEvents(true).build());
		Reader entries = new Reader(now("k"));
		settle();
		for (int i = 0; i < 2500; i++) {
			put("other", "v");
			this.time.advance(Duration.ofMillis(2));
		}
		assertThat(events.chunks).extracting(FeedChunk::getReadTo).containsExactly(0L, 1_000_000L, 2_000_000L);
		assertThat(entries.chunks).hasSize(1);
	}

	@Test
	void streamIsFilteredAgainWhenItLeavesTheLocalServer() {
		start(false, 10_000);
		this.local = true;
		new Reader(now("k"));
		settle();
		this.local = false;
		this.feed.plan();
		settle();
		put("unwatched", LARGE);
		settle();
		assertThat(this.server.bytesSent).isLessThan(1000);
	}

	@Test
	void stoppedReaderDoesNotReportAPositionBeyondItsDroppedChunks() {
		start(false, 10_000);
		Reader reader = new Reader(now("k"));
		settle();
		reader.blocked = true;
		for (int i = 0; i < 3; i++) {
			put("k", "v");
			settle();
		}
		LinkException stopped = new LinkException("stopped", false, null);
		this.feed.stop(stopped);
		reader.unblock();
		assertThat(reader.revisions()).containsExactly(1L);
		assertThat(reader.call.skippedTo()).isZero();
		assertThat(reader.failures).containsExactly(stopped);
		assertThat(new Reader(now("k")).failures).containsExactly(stopped);
	}

	static LongStream seeds() {
		return LongStream.rangeClosed(1, Long.getLong("simulation.seeds", 12));
	}

	@ParameterizedTest(name = "seed {0}")
	@MethodSource("seeds")
	void eachReaderGetsEachOfItsChangesOnceAndInOrderOrAGap(long seed) {
		this.random.setSeed(seed);
		start(seed % 2 == 0, (seed % 3 == 0) ? 60 : 10_000);
		List<Reader> readers = new ArrayList<>();
		List<FeedItem> all = new ArrayList<>();
		for (int step = 0; step < 700; step++) {
			int action = this.random.nextInt(20);
			if (action < 2 || readers.isEmpty()) {
				readers.add(randomReader(all));
			}
			else if (action < 4) {
				Reader reader = readers.get(this.random.nextInt(readers.size()));
				switch (this.random.nextInt(8)) {
					case 0 -> {
						readers.remove(reader);
						reader.call.cancel();
						reader.verify(all, reader.call.skippedTo());
					}
					case 1 -> this.server.reconnect();
					case 2, 3 -> reader.unblock();
					default -> reader.blocked = true;
				}
			}
			else {
				long from = this.server.state.revision() + 1;
				this.server.apply(randomCommand());
				all.addAll(this.server.state.feed(FeedGroup.EVERYTHING, from, 100, 1 << 20).getItemsList());
			}
			this.time.advance(Duration.ofNanos(this.random.nextInt(1_500_000)));
			assertThat(this.server.open).hasSizeLessThanOrEqualTo(1 + SharedFeed.MAX_CATCH_UPS);
		}
		readers.forEach(Reader::unblock);
		settle();
		readers.forEach((reader) -> reader.verify(all, this.server.state.revision()));
		assertThat(this.feed.queuedBytes).isZero();
	}

	private Reader randomReader(List<FeedItem> all) {
		FeedRequest.Builder request = now(randomKey()).toBuilder().setWithoutPuts(this.random.nextInt(5) == 0);
		if (!all.isEmpty() && this.random.nextBoolean()) {
			request.setFromRevision(all.get(this.random.nextInt(all.size())).getRevision() + 1);
			request.setFromHistory(this.random.nextBoolean() ? this.server.history : 0);
		}
		if (this.random.nextInt(4) == 0) {
			return new Reader(request.build(), true);
		}
		if (this.random.nextInt(3) == 0) {
			request.setEvents(true)
				.setMemberKind(List.of("", MemberKeys.SERVER_KIND, MemberKeys.CLIENT_KIND).get(this.random.nextInt(3)));
		}
		return new Reader(request.addPrefixes(randomKey()).build());
	}

	private Command randomCommand() {
		if (this.random.nextInt(8) == 0) {
			Event.Builder event = Event.newBuilder().setId("e").setType("t").setOrigin("o");
			event.setTargetKind(this.random.nextBoolean() ? MemberKeys.SERVER_KIND : "");
			return Command.newBuilder().setPublish(Publish.newBuilder().setEvent(event)).build();
		}
		Transaction.Builder transaction = Transaction.newBuilder();
		IntStream.rangeClosed(0, this.random.nextInt(3)).mapToObj((i) -> randomKey()).distinct().forEach((key) -> {
			Operation.Builder operation = transaction.addSuccessBuilder();
			if (this.random.nextInt(4) == 0) {
				operation.setDelete(Delete.newBuilder().setKey(key));
			}
			else {
				operation.setPut(Calls.put(key, (this.random.nextInt(3) == 0) ? LARGE : "v").getPut());
			}
		});
		return Command.newBuilder().setTransaction(transaction).build();
	}

	private String randomKey() {
		return Integer.toString(this.random.nextInt(1 << (1 + this.random.nextInt(5))), 3);
	}

	private FeedRequest now(String prefix) {
		return FeedRequest.newBuilder()
			.addPrefixes(prefix)
			.setFromHistory(this.server.history)
			.setFromRevision(this.server.state.revision() + 1)
			.build();
	}

	private void put(String key, String value) {
		this.server.apply(Calls.put(key, value));
	}

	private void settle() {
		this.time.advance(Duration.ofMinutes(1));
	}

	private final class Reader implements StreamReceiver<FeedChunk> {

		private final FeedRequest request;

		private final boolean singleKey;

		private final List<FeedChunk> chunks = new ArrayList<>();

		private final List<LinkException> failures = new ArrayList<>();

		private final StreamCall call;

		private boolean blocked;

		private boolean requested = true;

		Reader(FeedRequest request) {
			this(request, false);
		}

		Reader(FeedRequest request, boolean singleKey) {
			this.request = request;
			this.singleKey = singleKey;
			this.call = SharedFeedTests.this.feed.add(request, singleKey, this);
			this.call.request(1);
		}

		void unblock() {
			this.blocked = false;
			if (!this.requested) {
				this.requested = true;
				this.call.request(1);
			}
		}

		List<Long> revisions() {
			return items().stream().map(FeedItem::getRevision).toList();
		}

		List<FeedItem> items() {
			return this.chunks.stream().flatMap((chunk) -> chunk.getItemsList().stream()).toList();
		}

		List<Gap> gaps() {
			return this.chunks.stream().filter(FeedChunk::hasGap).map(FeedChunk::getGap).toList();
		}

		/** Compares what has arrived with a linear search of all changes. */
		void verify(List<FeedItem> all, long completeTo) {
			long next = this.request.getFromRevision();
			for (FeedChunk chunk : this.chunks) {
				if (chunk.hasGap()) {
					assertThat(chunk.getGap().getReplaced()).isFalse();
					assertThat(chunk.getGap().getFromRevision()).isGreaterThanOrEqualTo(next);
					assertThat(expected(all, next, chunk.getGap().getFromRevision() - 1)).isEmpty();
					next = chunk.getGap().getToRevision() + 1;
					assertThat(next).isLessThanOrEqualTo(SharedFeedTests.this.server.state.feedFirstRevision());
				}
				assertThat(chunk.getReadTo() + 1).isGreaterThanOrEqualTo(next);
				assertThat(chunk.getItemsList().stream().map((item) -> item.getRevision() + " " + item.getMore()))
					.isEqualTo(expected(all, next, chunk.getReadTo()));
				next = chunk.getReadTo() + 1;
			}
			assertThat(expected(all, next, completeTo)).isEmpty();
		}

		private List<String> expected(List<FeedItem> all, long from, long to) {
			List<String> expected = new ArrayList<>();
			List<Long> batch = new ArrayList<>();
			for (FeedItem item : all) {
				if (item.getRevision() >= from && item.getRevision() <= to && wants(item)) {
					batch.add(item.getRevision());
				}
				while (!item.getMore() && !batch.isEmpty()) {
					expected.add(batch.remove(0) + " " + !batch.isEmpty());
				}
			}
			return expected;
		}

		private boolean wants(FeedItem item) {
			if (item.hasEvent()) {
				String target = item.getEvent().getTargetKind();
				return this.request.getEvents()
						&& (target.isEmpty() || !this.request.getMemberKind().equals(MemberKeys.CLIENT_KIND));
			}
			String key = item.hasPut() ? item.getPut().getKey() : item.getDeletion().getKey();
			return !(item.hasPut() && this.request.getWithoutPuts()) && this.request.getPrefixesList()
				.stream()
				.anyMatch((prefix) -> this.singleKey ? key.equals(prefix) : key.startsWith(prefix));
		}

		@Override
		public void onNext(FeedChunk chunk) {
			this.requested = false;
			this.chunks.add(chunk);
			if (!this.blocked) {
				unblock();
			}
		}

		@Override
		public void onEnd() {
		}

		@Override
		public void onFailure(LinkException failure) {
			this.failures.add(failure);
		}

	}

}
