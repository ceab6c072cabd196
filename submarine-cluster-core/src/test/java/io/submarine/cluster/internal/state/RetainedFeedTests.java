package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class RetainedFeedTests {

	private static List<FeedItem> items(long from, long to) {
		return LongStream.rangeClosed(from, to)
			.mapToObj((revision) -> FeedItem.newBuilder().setRevision(revision).build())
			.toList();
	}

	private static List<Long> revisions(RetainedFeed feed) {
		List<Long> revisions = new ArrayList<>();
		for (long revision = feed.trimmedTo() + 1; revision <= feed.last(); revision++) {
			revisions.add(feed.get(revision).getRevision());
		}
		return revisions;
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 7, 63, 64, 65, 200 })
	void everyItemIsFoundByRevisionRegardlessOfTheAppendBatchSize(int step) {
		RetainedFeed feed = RetainedFeed.after(0);
		for (long next = 1; next <= 1_000; next += step) {
			feed = feed.append(items(next, Math.min(1_000, next + step - 1)));
		}
		assertThat(revisions(feed)).isEqualTo(LongStream.rangeClosed(1, 1_000).boxed().toList());
		assertThat(feed.size()).isEqualTo(1_000);
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, 1, 62, 63, 64, 65, 1_000_000_000_063L })
	void feedCanStartAtAnyRevision(long trimmedTo) {
		RetainedFeed feed = RetainedFeed.after(trimmedTo).append(items(trimmedTo + 1, trimmedTo + 130));
		assertThat(revisions(feed)).hasSize(130).startsWith(trimmedTo + 1).endsWith(trimmedTo + 130);
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 63, 64, 65, 128, 300 })
	void trimmingKeepsTheNewestItemsAndUpdatesTheByteCount(long kept) {
		RetainedFeed feed = RetainedFeed.after(0).append(items(1, 300)).trim(kept, Long.MAX_VALUE);
		assertThat(revisions(feed)).isEqualTo(LongStream.rangeClosed(301 - kept, 300).boxed().toList());
		long bytes = 0;
		for (FeedItem item : items(301 - kept, 300)) {
			bytes += item.getSerializedSize();
		}
		assertThat(feed.bytes()).isEqualTo(bytes);
	}

	@Test
	void appendWorksAfterTheFeedIsTrimmedToItsLastItem() {
		RetainedFeed feed = RetainedFeed.after(0);
		for (long revision = 1; revision <= 200; revision++) {
			feed = feed.append(items(revision, revision)).trim(1, 1);
			assertThat(revisions(feed)).containsExactly(revision);
		}
	}

	@Test
	void oldItemsAreUnchangedAfterBeingPackedIntoEncodedBlocks() {
		List<FeedItem> items = LongStream.rangeClosed(60, 10_000)
			.mapToObj((revision) -> FeedItem.newBuilder()
				.setRevision(revision)
				.setMore(revision % 3 != 0)
				.setPut(Entry.newBuilder()
					.setKey("key-" + revision)
					// Alternate between small and large values, because large items are
					// not packed.
					.setValue(ByteString.copyFrom(new byte[(revision / 64 % 2 == 0) ? 10 : 5_000])))
				.build())
			.toList();
		RetainedFeed feed = RetainedFeed.after(59).append(items);
		for (FeedItem item : items) {
			long revision = item.getRevision();
			assertThat(feed.get(revision)).isEqualTo(item);
			assertThat(feed.endOfBatch(revision)).isEqualTo(Math.min(10_000, (revision + 2) / 3 * 3));
		}
		RetainedFeed trimmed = feed.trim(5_000, Long.MAX_VALUE);
		assertThat(trimmed.trimmedTo()).isEqualTo(5_001);
		assertThat(trimmed.bytes())
			.isEqualTo(items.stream().skip(5_001 - 59).mapToLong(FeedItem::getSerializedSize).sum());
	}

	@Test
	void twoFeedsDerivedFromTheSameFeedDoNotAffectEachOther() {
		RetainedFeed feed = RetainedFeed.after(0).append(items(1, 10));
		FeedItem left = FeedItem.newBuilder().setRevision(11).setTimeMillis(1).build();
		FeedItem right = FeedItem.newBuilder().setRevision(11).setTimeMillis(2).build();
		RetainedFeed one = feed.append(List.of(left));
		RetainedFeed other = feed.append(List.of(right));
		assertThat(one.get(11)).isEqualTo(left);
		assertThat(other.get(11)).isEqualTo(right);
		assertThat(revisions(other)).isEqualTo(revisions(one));
	}

	@Test
	void readerThatNeedsAllItemsGetsAGapOnlyIfSomeMayHaveBeenTrimmed() {
		RetainedFeed feed = RetainedFeed.after(5_000).append(items(5_001, 5_010));
		assertThat(feed.since(0)).isEqualTo(5_001);
		assertThat(feed.trim(5, Long.MAX_VALUE).append(items(5_011, 5_012)).since(0)).isOne();
		assertThat(feed.possiblyTrimmed().since(0)).isOne();
		assertThat(feed.since(Long.MAX_VALUE)).isEqualTo(5_011);
	}

	@Test
	void appendAndTrimReturnTheSameInstanceIfNothingChanges() {
		RetainedFeed feed = RetainedFeed.after(0).append(items(1, 3));
		assertThat(feed.append(List.of())).isSameAs(feed);
		assertThat(feed.trim(3, Long.MAX_VALUE)).isSameAs(feed);
	}

}
