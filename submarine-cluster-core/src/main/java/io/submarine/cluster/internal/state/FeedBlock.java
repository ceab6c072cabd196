package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.internal.protocol.FeedItem;
import org.jspecify.annotations.Nullable;

/**
 * 64 consecutive items of the feed. The slot of an item is its revision modulo 64.
 */
interface FeedBlock {

	int SHIFT = 6;

	int SLOTS = 1 << SHIFT;

	FeedItem get(int slot);

	/** Writes the encoded item, which takes {@link #size} bytes. */
	void write(int slot, CodedOutputStream target) throws IOException;

	/** The encoded size of an item. */
	int size(int slot);

	/** Whether the next item belongs to the same batch. */
	boolean more(int slot);

	/**
	 * Holds items as objects, for the newest part of the feed, which is read most. Feeds
	 * share a block: a slot never changes once it is used, and a feed does not look at
	 * slots behind its last item. Only one thread at a time may append to feeds that
	 * share a block.
	 */
	final class Open implements FeedBlock {

		/** Blocks of larger items consist of few objects and are not worth packing. */
		private static final int MAX_PACKED_BYTES = 256 << 10;

		private final @Nullable FeedItem[] items = new FeedItem[SLOTS];

		/**
		 * Adds an item after the last.
		 * @return this block, or a copy if another feed has used the slot
		 */
		Open with(int slot, FeedItem item) {
			Open block = this;
			if (this.items[slot] != null) {
				block = new Open();
				System.arraycopy(this.items, 0, block.items, 0, slot);
			}
			block.items[slot] = item;
			return block;
		}

		@Override
		public FeedItem get(int slot) {
			return Objects.requireNonNull(this.items[slot]);
		}

		@Override
		public void write(int slot, CodedOutputStream target) throws IOException {
			get(slot).writeTo(target);
		}

		@Override
		public int size(int slot) {
			return get(slot).getSerializedSize();
		}

		@Override
		public boolean more(int slot) {
			return get(slot).getMore();
		}

		/** Returns the same items in a form that takes fewer objects. */
		FeedBlock packed() {
			int size = 0;
			for (FeedItem item : this.items) {
				size += (item != null) ? item.getSerializedSize() : 0;
			}
			return (size <= MAX_PACKED_BYTES) ? new Packed(this.items, size) : this;
		}

	}

	/**
	 * Holds items encoded in one array, for the older part of the feed. As objects, half
	 * a million small ones, they would prolong each pause of the garbage collector.
	 */
	final class Packed implements FeedBlock {

		private final byte[] bytes;

		/** The end of each item in the array. */
		private final int[] ends = new int[SLOTS];

		/** One bit for each item. */
		private final long more;

		/** Slots before the first revision of a feed are empty. */
		Packed(@Nullable FeedItem[] items, int size) {
			this.bytes = new byte[size];
			CodedOutputStream target = CodedOutputStream.newInstance(this.bytes);
			long bits = 0;
			try {
				for (int slot = 0; slot < SLOTS; slot++) {
					FeedItem item = items[slot];
					if (item != null) {
						item.writeTo(target);
						bits |= item.getMore() ? 1L << slot : 0;
					}
					this.ends[slot] = target.getTotalBytesWritten();
				}
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			this.more = bits;
		}

		@Override
		public FeedItem get(int slot) {
			try {
				return FeedItem.parser().parseFrom(this.bytes, begin(slot), size(slot));
			}
			catch (InvalidProtocolBufferException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		@Override
		public void write(int slot, CodedOutputStream target) throws IOException {
			target.writeRawBytes(this.bytes, begin(slot), size(slot));
		}

		@Override
		public int size(int slot) {
			return this.ends[slot] - begin(slot);
		}

		private int begin(int slot) {
			return (slot > 0) ? this.ends[slot - 1] : 0;
		}

		@Override
		public boolean more(int slot) {
			return (this.more >>> slot & 1) != 0;
		}

	}

}
