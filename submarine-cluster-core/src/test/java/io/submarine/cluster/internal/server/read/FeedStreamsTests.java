package io.submarine.cluster.internal.server.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the streams with the revisions of database mode, in which a change at time 2 has
 * revision 2000.
 */
class FeedStreamsTests {

	private static final long HISTORY = 7;

	private final Replica replica = new Replica(ClusterState.empty("test", DefaultLimits.limits()));

	private final SimulatedScheduler time = new SimulatedScheduler();

	private int handoffs;

	private Duration timeToSend = Duration.ZERO;

	private Runnable whileSending = () -> this.time.advance(this.timeToSend);

	private final FeedStreams streams = new FeedStreams(this.replica, (task) -> {
		this.handoffs++;
		task.run();
	}, this.time.clock());

	// The restore removes revision 2000.
	@ParameterizedTest
	@CsvSource(textBlock = """
			# History, start revision, whether the data is replaced, first item
			7, 1,    false, 1000
			7, 1001, false, 3000
			7, 2000, true,
			7, 2001, true,
			7, 3000, false, 3000
			7, 3001, false,
			7, 3002, true,
			8, 1001, true,
			0, 1,    false, 1000
			0, 500,  true,
			0, 1000, false, 1000
			0, 2001, false, 3000
			""")
	void onlyAPositionThatARestoreHasRemovedIsReportedAsReplaced(long history, long from, boolean replaced,
			Long firstItem) {
		put(1, "watched");
		ClusterState dump = this.replica.state();
		put(2, "watched");
		this.replica.publish(dump, 1);
		put(3, "watched");
		FeedChunk first = open(history, from, 1).get(0);
		assertThat(first.hasGap()).isEqualTo(replaced);
		assertThat(first.getGap().getReplaced()).isEqualTo(replaced);
		assertThat(first.getReadTo()).isEqualTo(3000);
		assertThat(first.getItemsList().stream().map(FeedItem::getRevision).findFirst().orElse(null))
			.isEqualTo(firstItem);
	}

	@Test
	void cachedChunkWithRemovedChangesIsNotSentAfterAReload() {
		put(1, "watched");
		ClusterState dump = this.replica.state();
		open(HISTORY, 1001, 10);
		put(2, "watched");
		this.replica.publish(dump, 1);
		this.streams.refuseAll(Refusal.getDefaultInstance());
		List<FeedChunk> chunks = open(HISTORY, 1001, 10);
		put(3, "watched");
		assertThat(chunks).flatExtracting(FeedChunk::getItemsList)
			.extracting(FeedItem::getRevision)
			.containsExactly(3000L);
	}

	@Test
	void readerWithoutMatchingItemsLearnsItsPositionEveryThousandChanges() {
		List<FeedChunk> chunks = open(0, 0, 10);
		for (int time = 1; time <= 2500; time++) {
			put(time, "other");
		}
		assertThat(chunks).extracting(FeedChunk::getReadTo).containsExactly(0L, 1_000_000L, 2_000_000L);
	}

	@Test
	void readerWithoutMatchingItemsLearnsItsPositionBeforeThatPositionIsTrimmed() {
		this.replica.publish(ClusterState.empty("test", DefaultLimits.limits().toBuilder().setFeedMaxItems(10).build()),
				0);
		List<FeedChunk> chunks = open(0, 0, 100);
		for (int time = 1; time <= 100; time++) {
			put(time, "other");
			long resumeAt = chunks.get(chunks.size() - 1).getReadTo() + 1;
			assertThat(open(0, resumeAt, 1)).singleElement().matches((chunk) -> !chunk.hasGap());
		}
		assertThat(chunks).hasSizeLessThan(25);
	}

	@Test
	void lagCountsChanges() {
		put(1, "watched");
		open(0, 0, 1);
		put(20, "watched");
		put(300, "watched");
		assertThat(this.streams.stats().lag()).isEqualTo(2);
	}

	@Test
	void publishingThreadSendsOnlyAFewSmallChanges() {
		List<FeedChunk> chunks = open(0, 0, 10);
		assertThat(handoffsFor(FeedStreams.SMALL_CHANGES, FeedStreams.SMALL_BYTES)).isZero();
		assertThat(handoffsFor(FeedStreams.SMALL_CHANGES + 1, 100)).isOne();
		assertThat(handoffsFor(1, FeedStreams.SMALL_BYTES + 1)).isOne();
		assertThat(chunks).extracting(FeedChunk::getItemsCount)
			.containsExactly(0, FeedStreams.SMALL_CHANGES, FeedStreams.SMALL_CHANGES + 1, 1);
	}

	@Test
	void publishingThreadSendsNothingWhileSendingIsSlow() {
		open(0, 0, 10);
		this.timeToSend = Duration.ofNanos(FeedStreams.QUICK_NANOS + 1);
		assertThat(handoffsFor(1, 100)).isZero();
		assertThat(handoffsFor(1, 100)).isOne();
		this.timeToSend = Duration.ZERO;
		assertThat(handoffsFor(1, 100)).isOne();
		assertThat(handoffsFor(1, 100)).isZero();
	}

	@Test
	void publishingThreadIsNotHeldByTheChangesOfAnotherThread() {
		List<FeedChunk> chunks = open(0, 0, 100);
		this.whileSending = () -> {
			if (chunks.size() <= 10) {
				apply(this.replica.appliedIndex() + 1, "watched");
				this.streams.published(100);
			}
		};
		assertThat(handoffsFor(1, 100)).isOne();
		assertThat(chunks).flatExtracting(FeedChunk::getItemsList).hasSize(10);
	}

	private int handoffsFor(int changes, long bytes) {
		for (int change = 0; change < changes; change++) {
			apply(this.replica.appliedIndex() + 1, "watched");
		}
		this.handoffs = 0;
		this.streams.published(bytes);
		return this.handoffs;
	}

	private void put(long timeMillis, String key) {
		apply(timeMillis, key);
		this.streams.published();
	}

	private void apply(long timeMillis, String key) {
		long index = this.replica.appliedIndex() + 1;
		List<Command> put = List.of(Command.newBuilder().setPut(Put.newBuilder().setKey(key)).build());
		this.replica.publish(
				ClusterStateMachine.applyRow(this.replica.state(), index, timeMillis, List.of(), put).state(), index);
	}

	private List<FeedChunk> open(long history, long from, int demand) {
		List<FeedChunk> chunks = new ArrayList<>();
		FeedRequest request = FeedRequest.newBuilder()
			.addPrefixes("watched")
			.setFromHistory(history)
			.setFromRevision(from)
			.build();
		FeedStreams.FeedStream stream = this.streams.open(request, () -> HISTORY,
				new Collector(chunks, () -> this.whileSending.run()));
		stream.begin();
		stream.request(demand);
		return chunks;
	}

	private record Collector(List<FeedChunk> chunks, Runnable onChunk) implements StreamReceiver<FeedChunk> {

		@Override
		public void onNext(FeedChunk chunk) {
			this.chunks.add(chunk);
			this.onChunk.run();
		}

		@Override
		public void onEnd() {
		}

		@Override
		public void onFailure(LinkException failure) {
		}

	}

}
