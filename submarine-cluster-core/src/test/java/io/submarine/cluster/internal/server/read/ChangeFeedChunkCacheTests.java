package io.submarine.cluster.internal.server.read;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ChangeFeedChunkCacheTests {

	private static final ByteString FILTER = ByteString.copyFromUtf8("filter");

	private static final ByteString LARGE = ByteString.copyFrom(new byte[32 * 1024]);

	private final SharedChunks chunks = new SharedChunks();

	private static FeedChunk chunk(long readTo) {
		return FeedChunk.newBuilder().setReadTo(readTo).build();
	}

	@Test
	void batchOfChangesIsEncodedOnceForReadersWithTheSameFilterAndPosition() {
		byte[] encoded = this.chunks.get(FILTER, 1, () -> chunk(1)).encoded().get();
		assertThat(encoded).isEqualTo(chunk(1).toByteArray());
		assertThat(this.chunks.get(FILTER, 1, () -> chunk(2)).encoded().get()).isSameAs(encoded);
	}

	// The test uses more positions and filters than the cache has slots, so some of them
	// collide.
	@Test
	void chunkIsNotSharedBetweenDifferentFeedPositionsOrFilters() {
		for (int i = 1; i <= 200; i++) {
			FeedChunk own = chunk(i);
			assertThat(this.chunks.get(FILTER, i, () -> own).chunk()).isSameAs(own);
		}
		for (int i = 1; i <= 200; i++) {
			FeedChunk own = chunk(i);
			assertThat(this.chunks.get(ByteString.copyFromUtf8("filter " + i), 1, () -> own).chunk()).isSameAs(own);
		}
	}

	@Test
	void chunkIsNotCachedIfTheChunkOrItsFilterIsLarge() {
		FeedItem item = FeedItem.newBuilder().setPut(Entry.newBuilder().setValue(LARGE)).build();
		this.chunks.get(FILTER, 1, () -> FeedChunk.newBuilder().addItems(item).build());
		assertThat(this.chunks.get(FILTER, 1, () -> chunk(2)).chunk()).isEqualTo(chunk(2));
		this.chunks.get(LARGE, 1, () -> chunk(1));
		assertThat(this.chunks.get(LARGE, 1, () -> chunk(2)).chunk()).isEqualTo(chunk(2));
	}

}
