package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SharedFeedsTests {

	private final List<Upstream> open = new CopyOnWriteArrayList<>();

	private final SharedFeeds feeds = new SharedFeeds(Upstream::new);

	private long revision;

	private ByteString value = ByteString.EMPTY;

	@Test
	void onlyReadersWithTheSameFilterAndDataSetShareAStream() {
		List<Reader> readers = List.of(new Reader("a", 1), new Reader("a", 1), new Reader("b", 1), new Reader("a", 2));
		readers.forEach((reader) -> reader.call.request(9));
		write(3);
		assertThat(this.open).hasSize(3);
		readers.get(0).call.cancel();
		write(1);
		assertThat(readers.get(0).revisions).containsExactly(1L, 2L, 3L);
		readers.subList(1, 4).forEach(Reader::assertComplete);
		readers.forEach((reader) -> reader.call.cancel());
		assertThat(this.open).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "0, 17", "300000, 3" })
	void slowReaderHasABoundedBacklogAndRejoinsOnlyAfterADelay(int bytes, int backlog) {
		this.value = ByteString.copyFrom(new byte[bytes]);
		Reader slow = new Reader("a", 1);
		Reader fast = new Reader("a", 1);
		fast.call.request(100);
		write(50);
		fast.assertComplete();
		assertThat(slow.revisions).isEmpty();
		slow.call.request(100);
		assertThat(slow.revisions).hasSize(backlog);
		write(50);
		slow.assertComplete();
		assertThat(this.open).as("streams shortly after the slow reader has caught up").hasSize(2);
		fast.call.request(SharedFeeds.SEPARATE_CHUNKS);
		slow.call.request(SharedFeeds.SEPARATE_CHUNKS);
		write(SharedFeeds.SEPARATE_CHUNKS);
		slow.assertComplete();
		assertThat(this.open).hasSize(1);
	}

	@Test
	void failureReachesEveryReaderOnceEvenIfAReceiverThrows() {
		List<Reader> readers = List.of(new Reader("a", 1), new Reader("a", 1));
		write(1);
		this.open.get(0).receiver.onFailure(new LinkException("stopped", false, null));
		assertThat(readers).allSatisfy((reader) -> {
			assertThat(reader.failures).isOne();
			reader.call.request(1);
			assertThat(reader.failures).isOne();
			assertThat(reader.revisions).isEmpty();
		});
	}

	@Test
	void readersOfDifferentSpeedsReceiveEveryChangeOnceAndInOrder() {
		Random random = new Random(1);
		List<Reader> readers = new ArrayList<>();
		for (int step = 0; step < 2_000; step++) {
			if (step % 200 == 0) {
				readers.add(new Reader("a", 1));
			}
			readers.get(random.nextInt(readers.size())).call.request(1 + random.nextInt(20));
			this.revision += random.nextInt(3);
			this.open.get(random.nextInt(this.open.size())).send();
		}
		readers.forEach((reader) -> reader.call.request(10_000));
		write(SharedFeeds.SEPARATE_CHUNKS + 2);
		readers.forEach(Reader::assertComplete);
		assertThat(this.open).hasSize(1);
	}

	private void write(int changes) {
		for (int i = 0; i < changes; i++) {
			this.revision++;
			this.open.forEach(Upstream::send);
		}
	}

	private final class Upstream implements StreamCall {

		private final StreamReceiver<FeedChunk> receiver;

		private long next;

		private int demand;

		Upstream(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
			this.receiver = receiver;
			this.next = request.getFromRevision();
			SharedFeedsTests.this.open.add(this);
		}

		void send() {
			while (this.demand > 0 && this.next <= SharedFeedsTests.this.revision) {
				this.demand--;
				this.receiver.onNext(FeedChunk.newBuilder()
					.setReadTo(this.next++)
					.addItems(FeedItem.newBuilder().setPut(Entry.newBuilder().setValue(SharedFeedsTests.this.value)))
					.build());
			}
		}

		@Override
		public void request(int parts) {
			this.demand += parts;
		}

		@Override
		public void cancel() {
			this.demand = 0;
			SharedFeedsTests.this.open.remove(this);
		}

	}

	private final class Reader implements StreamReceiver<FeedChunk> {

		private final List<Long> revisions = new ArrayList<>();

		private final StreamCall call;

		private int failures;

		Reader(String prefix, long dataSet) {
			this.call = SharedFeedsTests.this.feeds.open(
					FeedRequest.newBuilder().addPrefixes(prefix).setFromDataSet(dataSet).setFromRevision(1).build(),
					this);
		}

		void assertComplete() {
			assertThat(this.revisions)
				.isEqualTo(LongStream.rangeClosed(1, SharedFeedsTests.this.revision).boxed().toList());
		}

		@Override
		public void onNext(FeedChunk chunk) {
			this.revisions.add(chunk.getReadTo());
		}

		@Override
		public void onEnd() {
		}

		@Override
		public void onFailure(LinkException failure) {
			this.failures++;
			throw new IllegalStateException("The receiver has failed");
		}

	}

}
