package io.submarine.cluster.internal.server.read;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.FeedChunk;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of the feed that were read last. Readers with the same filter and position
 * get the same chunk, which is read and encoded once. A chunk of an older state is as
 * good as a new one, because the feed only grows at its end. Thread-safe.
 */
final class SharedChunks {

	private static final int SLOTS = 64;

	/** The largest chunk that is kept, with its filter. This limits the memory. */
	private static final int MAX_BYTES = 32 * 1024;

	private final AtomicReferenceArray<@Nullable Shared> slots = new AtomicReferenceArray<>(SLOTS);

	/**
	 * Returns the chunk that begins at a revision.
	 * @param filter equal for readers that want the same items
	 * @param read reads the chunk, up to that revision at least
	 */
	Shared get(ByteString filter, long position, Supplier<FeedChunk> read) {
		int slot = Math.floorMod(filter.hashCode() + position, SLOTS);
		Shared shared = this.slots.get(slot);
		if (shared == null || shared.position != position || !shared.filter.equals(filter)) {
			shared = new Shared(filter, position, read.get());
			if (filter.size() + shared.chunk.getSerializedSize() <= MAX_BYTES) {
				this.slots.set(slot, shared);
			}
		}
		return shared;
	}

	/** A chunk, with the filter and the position that it was read for. */
	static final class Shared {

		private final ByteString filter;

		private final long position;

		final FeedChunk chunk;

		private volatile byte @Nullable [] encoded;

		private Shared(ByteString filter, long position, FeedChunk chunk) {
			this.filter = filter;
			this.position = position;
			this.chunk = chunk;
		}

		/** Encodes the chunk on the first call: readers in this process need no bytes. */
		byte[] encoded() {
			byte[] bytes = this.encoded;
			if (bytes == null) {
				bytes = this.chunk.toByteArray();
				this.encoded = bytes;
			}
			return bytes;
		}

	}

}
