package io.submarine.cluster.internal.server.read;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.FeedChunk;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently read change feed chunks. Readers with the same filter and position
 * receive the same chunk, so the chunk is read only once. A chunk that was read from an
 * older state remains valid, because the change feed is append-only. This class is
 * thread-safe.
 */
final class SharedChunks {

	private static final int SLOTS = 64;

	/**
	 * The maximum combined size of a cached chunk and its filter, which bounds the memory
	 * use of the cache.
	 */
	private static final int MAX_BYTES = 32 * 1024;

	private final AtomicReferenceArray<@Nullable Shared> slots = new AtomicReferenceArray<>(SLOTS);

	/**
	 * Returns the chunk that starts at the given revision, and reads it if it is not
	 * cached.
	 * @param filter the cache key, which is equal for readers that select the same items
	 * @param read reads the chunk, which must cover at least the given revision
	 */
	FeedChunk get(ByteString filter, long position, Supplier<FeedChunk> read) {
		int slot = Math.floorMod(filter.hashCode() + position, SLOTS);
		Shared shared = this.slots.get(slot);
		if (shared == null || shared.position != position || !shared.filter.equals(filter)) {
			shared = new Shared(filter, position, read.get());
			if (filter.size() + shared.chunk.getSerializedSize() <= MAX_BYTES) {
				this.slots.set(slot, shared);
			}
		}
		return shared.chunk;
	}

	/** A cached chunk, with the filter and the position for which it was read. */
	private record Shared(ByteString filter, long position, FeedChunk chunk) {
	}

}
