package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.internal.protocol.FeedItem;
import org.jspecify.annotations.Nullable;

/**
 * A block of 64 consecutive change feed items. The slot of an item within the block is
 * its position (see {@link RetainedFeed}) modulo 64.
 */
interface FeedBlock {

	int SHIFT = 6;

	int SLOTS = 1 << SHIFT;

	FeedItem get(int slot);

	long revision(int slot);

	/**
	 * Writes the encoded item in the given slot, which takes {@link #size} bytes.
	 */
	void write(int slot, CodedOutputStream target) throws IOException;

	/**
	 * Returns the encoded size of the item in the given slot.
	 */
	int size(int slot);

	/**
	 * Returns whether the item in the given slot is followed by another item of the same
	 * feed batch.
	 */
	boolean more(int slot);

	/**
	 * A block that holds its items as objects. It is used for the newest part of the
	 * change feed, which is read most often.
	 * <p>
	 * Successive versions of the change feed share a block. This is safe because a slot
	 * never changes once it is filled, and each version ignores the slots after its own
	 * last item. Only one thread at a time may append to versions that share a block.
	 */
	final class Open implements FeedBlock {

		/**
		 * The maximum total size of the items in a block that is packed. Larger blocks
		 * are not worth packing, because they consist of few objects relative to their
		 * size.
		 */
		private static final int MAX_PACKED_BYTES = 256 << 10;

		private final @Nullable FeedItem[] items = new FeedItem[SLOTS];

		/**
		 * Stores an item in the given slot, which must follow the last item of the
		 * calling version of the change feed.
		 * @return this block, or a copy if another version of the change feed has already
		 * filled the slot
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
		public long revision(int slot) {
			return get(slot).getRevision();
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

		/**
		 * Returns a {@link Packed} block with the same items, or this block if it is too
		 * large to be worth packing.
		 */
		FeedBlock packed() {
			int size = 0;
			for (FeedItem item : this.items) {
				size += (item != null) ? item.getSerializedSize() : 0;
			}
			return (size <= MAX_PACKED_BYTES) ? new Packed(this.items, size) : this;
		}

	}

	/**
	 * A block that holds its items encoded in a single byte array. It is used for the
	 * older part of the change feed. Keeping those items as objects would retain about
	 * half a million small objects, which would lengthen every garbage collection pause.
	 */
	final class Packed implements FeedBlock {

		private final byte[] bytes;

		/**
		 * The end offset of each item in {@link #bytes}.
		 */
		private final int[] ends = new int[SLOTS];

		private final long[] revisions = new long[SLOTS];

		/**
		 * The {@code more} flags of the items, as one bit per slot.
		 */
		private final long more;

		/**
		 * Encodes the given items. The slots before the first item of the change feed are
		 * {@code null} and take no space.
		 */
		Packed(@Nullable FeedItem[] items, int size) {
			this.bytes = new byte[size];
			CodedOutputStream target = CodedOutputStream.newInstance(this.bytes);
			long bits = 0;
			try {
				for (int slot = 0; slot < SLOTS; slot++) {
					FeedItem item = items[slot];
					if (item != null) {
						item.writeTo(target);
						this.revisions[slot] = item.getRevision();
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
		public long revision(int slot) {
			return this.revisions[slot];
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
