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
	void chunkIsReadOnceForReadersWithTheSameFilterAndPosition() {
		FeedChunk first = chunk(1);
		assertThat(this.chunks.get(FILTER, 1, () -> first)).isSameAs(first);
		assertThat(this.chunks.get(FILTER, 1, () -> chunk(2))).isSameAs(first);
	}

	// The test uses more positions and filters than the cache has slots, so some of them
	// collide.
	@Test
	void chunkIsNotSharedBetweenDifferentFeedPositionsOrFilters() {
		for (int i = 1; i <= 200; i++) {
			FeedChunk own = chunk(i);
			assertThat(this.chunks.get(FILTER, i, () -> own)).isSameAs(own);
		}
		for (int i = 1; i <= 200; i++) {
			FeedChunk own = chunk(i);
			assertThat(this.chunks.get(ByteString.copyFromUtf8("filter " + i), 1, () -> own)).isSameAs(own);
		}
	}

	@Test
	void chunkIsNotCachedIfTheChunkOrItsFilterIsLarge() {
		FeedItem item = FeedItem.newBuilder().setPut(Entry.newBuilder().setValue(LARGE)).build();
		this.chunks.get(FILTER, 1, () -> FeedChunk.newBuilder().addItems(item).build());
		assertThat(this.chunks.get(FILTER, 1, () -> chunk(2))).isEqualTo(chunk(2));
		this.chunks.get(LARGE, 1, () -> chunk(1));
		assertThat(this.chunks.get(LARGE, 1, () -> chunk(2))).isEqualTo(chunk(2));
	}

}
