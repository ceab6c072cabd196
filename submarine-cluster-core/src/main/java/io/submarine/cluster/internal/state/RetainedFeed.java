package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.Gap;
import org.pcollections.TreePMap;

/**
 * The retained, most recent part of the change feed. It contains the items whose
 * revisions are after {@link #trimmedTo()}, up to and including {@link #last()}. This
 * record is immutable.
 * <p>
 * Revisions can skip ahead to the clock, so items are addressed by consecutive
 * <em>positions</em>. Positions are not replicated. They start at the revision of the
 * empty change feed, so they equal the revisions until a revision is skipped. Only the
 * items before the latest skip have to be searched for.
 * <p>
 * Items are grouped into {@linkplain FeedBlock blocks} by position. A block is only
 * released once all of its items have been trimmed, so up to 63 trimmed items can remain
 * in memory.
 *
 * @param full all blocks except the last block, keyed by position divided by 64
 * @param tail the last block
 * @param start the position before the first retained item
 * @param end the position of the last item
 * @param trimmedTo the highest revision that is no longer retained
 * @param last the latest revision, whether or not its item is retained
 * @param bytes the total encoded size of the retained items
 * @param complete whether the change feed is known to have all items since its history
 * began. This is not replicated
 */
record RetainedFeed(TreePMap<Long, FeedBlock> full, FeedBlock.Open tail, long start, long end, long trimmedTo,
		long last, long bytes, boolean complete) {

	/**
	 * The maximum number of items that one read scans. This bounds the work for a reader
	 * whose filter matches none of the items.
	 */
	private static final int MAX_SEARCHED = 10_000;

	/**
	 * The number of most recent full blocks that are kept as objects instead of being
	 * packed.
	 */
	private static final int OPEN_BLOCKS = 16;

	private static final int SHIFT = FeedBlock.SHIFT;

	private static final int MASK = FeedBlock.SLOTS - 1;

	/**
	 * Returns an empty change feed whose first item will follow the given revision.
	 */
	static RetainedFeed after(long revision) {
		return new RetainedFeed(TreePMap.empty(), new FeedBlock.Open(), revision, revision, revision, revision, 0,
				true);
	}

	/** A snapshot does not record whether items were trimmed before it was written. */
	RetainedFeed possiblyTrimmed() {
		return new RetainedFeed(this.full, this.tail, this.start, this.end, this.trimmedTo, this.last, this.bytes,
				false);
	}

	long size() {
		return this.end - this.start;
	}

	FeedItem get(long position) {
		return block(position).get((int) position & MASK);
	}

	long revision(long position) {
		return block(position).revision((int) position & MASK);
	}

	FeedBlock block(long position) {
		long index = position >> SHIFT;
		return (index == this.end >> SHIFT) ? this.tail : Objects.requireNonNull(this.full.get(index));
	}

	/**
	 * Counts the items that follow a revision, as described in
	 * {@link ClusterState#changesAfter}.
	 */
	long countAfter(long revision) {
		if (revision >= this.last) {
			return 0;
		}
		long consecutive = this.end - (this.last - revision);
		if (this.end == this.last || (consecutive > this.start && revision(consecutive) == revision)) {
			return this.last - revision;
		}
		// Search for the last position whose revision is not above the given revision.
		long low = this.start;
		long high = this.end;
		while (low < high) {
			long middle = (low + high + 1) >>> 1;
			if (revision(middle) <= revision) {
				low = middle;
			}
			else {
				high = middle - 1;
			}
		}
		return this.end - low;
	}

	/**
	 * Returns the revision from which a reader gets all items of the given log time or
	 * later. If trimmed items may belong to them, the result is 1, so that the reader is
	 * told about a gap.
	 */
	long since(long millis) {
		long position = this.end;
		while (position > this.start && get(position).getTimeMillis() >= millis) {
			position--;
		}
		if (position == this.end) {
			return this.last + 1;
		}
		return (position > this.start) ? revision(position) + 1 : this.complete ? this.trimmedTo + 1 : 1;
	}

	boolean lacks(long revision) {
		if (revision <= this.trimmedTo) {
			return false;
		}
		long position = this.end - countAfter(revision);
		return position == this.start || revision(position) != revision;
	}

	/**
	 * Returns the last position of the feed batch that contains the given position.
	 */
	long endOfBatch(long position) {
		long next = position;
		while (next < this.end && block(next).more((int) next & MASK)) {
			next++;
		}
		return next;
	}

	RetainedFeed append(List<FeedItem> items) {
		if (items.isEmpty()) {
			return this;
		}
		TreePMap<Long, FeedBlock> blocks = this.full;
		FeedBlock.Open open = this.tail;
		long newest = this.end;
		long size = this.bytes;
		for (FeedItem item : items) {
			if (((newest + 1) & MASK) == 0) {
				blocks = (newest > this.start) ? pack(blocks.plus(newest >> SHIFT, open), newest >> SHIFT) : blocks;
				open = new FeedBlock.Open();
			}
			open = open.with((int) ++newest & MASK, item);
			size += item.getSerializedSize();
		}
		long revision = items.getLast().getRevision();
		return new RetainedFeed(blocks, open, this.start, newest, this.trimmedTo, revision, size, this.complete);
	}

	private static TreePMap<Long, FeedBlock> pack(TreePMap<Long, FeedBlock> blocks, long newest) {
		FeedBlock old = blocks.get(newest - OPEN_BLOCKS);
		return (old instanceof FeedBlock.Open open) ? blocks.plus(newest - OPEN_BLOCKS, open.packed()) : blocks;
	}

	/**
	 * Drops the oldest feed batches until the change feed is within both limits. Only
	 * whole batches are dropped. The newest batch is always retained, regardless of its
	 * size, because readers that are waiting for it must still receive it.
	 */
	RetainedFeed trim(long maxItems, long maxBytes) {
		long begin = this.start + 1;
		long from = this.start;
		long revision = this.trimmedTo;
		long size = this.bytes;
		long rest = size;
		FeedBlock block = this.tail;
		// The loop stops before the last item, so the newest batch is never dropped.
		for (long next = begin; next < this.end && (this.end - from > maxItems || size > maxBytes); next++) {
			if (next == begin || (next & MASK) == 0) {
				block = block(next);
			}
			int slot = (int) next & MASK;
			rest -= block.size(slot);
			if (!block.more(slot)) {
				from = next;
				revision = block.revision(slot);
				size = rest;
			}
		}
		if (from == this.start) {
			return this;
		}
		TreePMap<Long, FeedBlock> blocks = this.full;
		for (long index = begin >> SHIFT; index < (from + 1) >> SHIFT; index++) {
			blocks = blocks.minus(index);
		}
		return new RetainedFeed(blocks, this.tail, from, this.end, revision, this.last, size, false);
	}

	/**
	 * Reads the items that match the reader's filter, as described in
	 * {@link ClusterState#feed(FeedSelector, long, int, long)}.
	 */
	FeedChunk read(FeedSelector selector, long fromRevision, int maxItems, long maxBytes) {
		FeedChunk.Builder chunk = FeedChunk.newBuilder();
		long from = (fromRevision > 0) ? fromRevision : this.last + 1;
		if (from <= this.trimmedTo) {
			chunk.setGap(Gap.newBuilder().setFromRevision(from).setToRevision(this.trimmedTo));
			from = this.trimmedTo + 1;
		}
		if (from > this.last) {
			return chunk.setReadTo(from - 1).build();
		}
		List<FeedItem> batch = new ArrayList<>();
		long size = 0;
		long readTo = this.end - countAfter(from - 1);
		long searchTo = Math.min(this.end, readTo + MAX_SEARCHED);
		while (readTo < searchTo) {
			long batchEnd = endOfBatch(readTo + 1);
			for (long position = readTo + 1; position <= batchEnd; position++) {
				FeedItem item = get(position);
				if (selector.selects(item)) {
					batch.add(item);
					size += item.getSerializedSize();
				}
			}
			boolean fits = size <= maxBytes && chunk.getItemsCount() + batch.size() <= maxItems;
			if (!fits && !batch.isEmpty() && chunk.getItemsCount() > 0) {
				break;
			}
			addBatch(chunk, batch);
			batch.clear();
			readTo = batchEnd;
		}
		return chunk.setReadTo(revision(readTo)).build();
	}

	/**
	 * Adds the matching items of one feed batch to the chunk. The filter may have
	 * excluded the original last item of the batch, so the {@code more} flag is cleared
	 * on the last item that remains.
	 */
	private static void addBatch(FeedChunk.Builder chunk, List<FeedItem> batch) {
		for (int i = 0; i < batch.size(); i++) {
			FeedItem item = batch.get(i);
			boolean cut = item.getMore() && i == batch.size() - 1;
			chunk.addItems(cut ? item.toBuilder().setMore(false).build() : item);
		}
	}

}
