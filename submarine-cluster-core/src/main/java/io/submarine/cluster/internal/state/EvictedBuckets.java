package io.submarine.cluster.internal.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.QuotaUse;
import io.submarine.cluster.internal.protocol.Quotas;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Retains the consumption of evicted rate limit buckets, so that an attacker cannot reset
 * a limit by filling the quota. There are two steps:
 * <ol>
 * <li>An evicted bucket becomes a <em>record</em> of 16 bytes, which holds a fingerprint
 * of its key, the time of its last use and the number of used tokens. The records of each
 * owner are collected in <em>pages</em>, in which they are sorted by fingerprint.
 * <li>An evicted page is merged into the <em>overflow entry</em> of its owner, which is
 * never evicted. It holds a few upper bounds, so that for each record, some bound is at
 * least as late and has at least as many tokens. With a single bound, lightly used keys
 * would keep renewing the consumption of one exhausted key.
 * </ol>
 * Pages and overflow entries are transient entries, so they count toward the quota, are
 * part of snapshots, and expire when the last of their buckets would have expired.
 */
final class EvictedBuckets {

	private static final String PAGES = Keys.TRANSIENT + "evicted/";

	private static final String OVERFLOW = Keys.TRANSIENT + "overflow/";

	/**
	 * Makes the pages a separate owner, which can keep as much space as the buckets.
	 */
	private static final String PAGE_OWNER = "pages/";

	private static final int RECORD_BYTES = 16;

	private static final int SECONDS_OFFSET = 8;

	private static final int TOKENS_OFFSET = 12;

	/**
	 * A lookup searches all pages of an application, and an eviction copies one page, so
	 * pages must be neither numerous nor large.
	 */
	private static final int PAGES_PER_QUOTA = 64;

	private static final int MAX_PAGE_BYTES = 64 << 10;

	private static final int MAX_BOUNDS = 16;

	private EvictedBuckets() {
	}

	static boolean isOverflow(Entry entry) {
		return entry.getKey().startsWith(OVERFLOW);
	}

	/**
	 * Retains the consumption in an entry that has just been evicted, if that entry is a
	 * bucket or a page.
	 */
	static void retain(Draft draft, Entry evicted) {
		if (evicted.getKey().startsWith(Keys.BUCKETS)) {
			addRecord(draft, evicted);
		}
		else if (evicted.getUse().getOwner().startsWith(PAGE_OWNER)) {
			mergePage(draft, evicted);
		}
	}

	private static void addRecord(Draft draft, Entry bucket) {
		QuotaUse use = bucket.getUse();
		String prefix = prefix(PAGES, bucket.getKey()) + use.getOwner() + "/";
		TreePMap<String, Entry> pages = under(draft.transients, prefix);
		Entry page = pages.isEmpty() ? null : pages.get(pages.lastKey());
		long maxBytes = Math.min(MAX_PAGE_BYTES, Quotas.maxBytes(bucket.getQuota(), draft.limits) / PAGES_PER_QUOTA);
		// The eviction counter gives the pages unique keys in chronological order.
		String key = (page != null && page.getValue().size() < maxBytes) ? page.getKey()
				: prefix + HexFormat.of().toHexDigits(draft.transients.usage(bucket.getQuota()).evictions());
		ByteString records = pages.getOrDefault(key, Entry.getDefaultInstance()).getValue();
		long fingerprint = fingerprint(bucket.getKey());
		int offset = search(records.asReadOnlyByteBuffer(), fingerprint);
		ByteBuffer next = ByteBuffer.allocate(records.size() + RECORD_BYTES);
		records.substring(0, offset).copyTo(next);
		// Round the time up, so that the bucket is never refilled early.
		next.putLong(fingerprint).putInt((int) ((use.getAtMillis() + 999) / 1000)).putInt(use.getTokens());
		records.substring(offset).copyTo(next);
		merge(draft, key, bucket, PAGE_OWNER + use.getOwner(), ByteString.copyFrom(next.flip()));
		if (records.isEmpty()) {
			joinSparsePages(draft, pages.values(), maxBytes);
		}
	}

	/**
	 * Compensates for a new page by joining two neighbors that fit into one page. The
	 * number of pages therefore grows only while they are about half full or more.
	 */
	private static void joinSparsePages(Draft draft, Collection<Entry> pages, long maxBytes) {
		Entry previous = null;
		for (Entry page : pages) {
			if (previous != null && previous.getValue().size() + page.getValue().size() <= maxBytes) {
				List<BucketRecord> records = decode(previous.getValue().concat(page.getValue()));
				records.sort(Comparator.comparingLong(BucketRecord::fingerprint));
				draft.replace(previous.getKey(), previous, null);
				merge(draft, page.getKey(), previous, page.getUse().getOwner(), encode(records));
				return;
			}
			previous = page;
		}
	}

	private static void mergePage(Draft draft, Entry page) {
		String owner = page.getUse().getOwner().substring(PAGE_OWNER.length());
		String key = prefix(OVERFLOW, page.getKey()) + owner;
		Entry present = draft.get(key);
		ByteString records = (present != null) ? present.getValue().concat(page.getValue()) : page.getValue();
		merge(draft, key, page, owner, encode(upperBounds(decode(records))));
	}

	/** Keeps only the records that have more tokens than all later records. */
	private static List<BucketRecord> upperBounds(List<BucketRecord> records) {
		records.sort(Comparator.comparingLong(BucketRecord::seconds).thenComparingInt(BucketRecord::tokens).reversed());
		List<BucketRecord> bounds = new ArrayList<>();
		for (BucketRecord record : records) {
			if (bounds.isEmpty() || record.tokens() > bounds.getLast().tokens()) {
				bounds.add(record);
			}
			if (bounds.size() > MAX_BOUNDS) {
				joinClosestBounds(bounds);
			}
		}
		return bounds;
	}

	private static void joinClosestBounds(List<BucketRecord> bounds) {
		int closest = 0;
		for (int i = 1; i < bounds.size() - 1; i++) {
			if (bounds.get(i).distance(bounds.get(i + 1)) < bounds.get(closest).distance(bounds.get(closest + 1))) {
				closest = i;
			}
		}
		BucketRecord earlier = bounds.remove(closest + 1);
		bounds.set(closest, new BucketRecord(0, bounds.get(closest).seconds(), earlier.tokens()));
	}

	private static List<BucketRecord> decode(ByteString value) {
		List<BucketRecord> records = new ArrayList<>();
		ByteBuffer buffer = value.asReadOnlyByteBuffer();
		while (buffer.hasRemaining()) {
			records.add(new BucketRecord(buffer.getLong(), Integer.toUnsignedLong(buffer.getInt()), buffer.getInt()));
		}
		return records;
	}

	private static ByteString encode(Collection<BucketRecord> records) {
		ByteBuffer buffer = ByteBuffer.allocate(records.size() * RECORD_BYTES);
		for (BucketRecord record : records) {
			buffer.putLong(record.fingerprint()).putInt((int) record.seconds()).putInt(record.tokens());
		}
		return ByteString.copyFrom(buffer.flip());
	}

	/**
	 * Writes an entry whose expiry and last use also cover the evicted entry.
	 */
	private static void merge(Draft draft, String key, Entry evicted, String owner, ByteString value) {
		Entry present = draft.get(key);
		Entry before = (present != null) ? present : evicted;
		draft.replace(key, present,
				evicted.toBuilder()
					.setKey(key)
					.setValue(value)
					.setExpiresAtMillis(Math.max(before.getExpiresAtMillis(), evicted.getExpiresAtMillis()))
					.setUse(QuotaUse.newBuilder()
						.setOwner(owner)
						.setAtMillis(Math.max(before.getUse().getAtMillis(), evicted.getUse().getAtMillis())))
					.build());
	}

	/**
	 * Deletes the record of a bucket that is created again. The record would otherwise
	 * apply a second time after the bucket has been reset or removed.
	 */
	static void deleteRecord(Draft draft, String key) {
		Position found = find(draft.transients, key);
		if (found != null) {
			Entry page = found.page();
			ByteBuffer next = ByteBuffer.allocate(page.getValue().size() - RECORD_BYTES);
			page.getValue().substring(0, found.offset()).copyTo(next);
			page.getValue().substring(found.offset() + RECORD_BYTES).copyTo(next);
			draft.replace(page.getKey(), page,
					(next.capacity() > 0) ? page.toBuilder().setValue(ByteString.copyFrom(next.flip())).build() : null);
		}
	}

	/**
	 * Returns what is known about the consumption of a bucket that has no entry.
	 */
	static GetResult get(ClusterState state, String key) {
		GetResult.Builder result = GetResult.newBuilder();
		Position found = find(state.transients(), key);
		if (found != null) {
			ByteBuffer records = found.page().getValue().asReadOnlyByteBuffer().slice();
			long seconds = Integer.toUnsignedLong(records.getInt(found.offset() + SECONDS_OFFSET));
			return result
				.setEvicted(QuotaUse.newBuilder()
					.setOwner(found.page().getUse().getOwner().replace(PAGE_OWNER, ""))
					.setAtMillis(seconds * 1000 + state.wallOffsetMillis())
					.setTokens(records.getInt(found.offset() + TOKENS_OFFSET)))
				.build();
		}
		for (Entry overflow : under(state.transients(), prefix(OVERFLOW, key)).values()) {
			QuotaUse use = overflow.getUse();
			for (BucketRecord bound : decode(overflow.getValue())) {
				long atMillis = Math.min(bound.seconds() * 1000, use.getAtMillis()) + state.wallOffsetMillis();
				result.addOverflow(use.toBuilder().setAtMillis(atMillis).setTokens(bound.tokens()));
			}
		}
		return result.build();
	}

	private static @Nullable Position find(TransientStore store, String key) {
		long fingerprint = fingerprint(key);
		for (Entry page : under(store, prefix(PAGES, key)).values()) {
			ByteBuffer records = page.getValue().asReadOnlyByteBuffer().slice();
			int offset = search(records, fingerprint);
			if (offset + RECORD_BYTES <= records.limit() && records.getLong(offset) == fingerprint) {
				return new Position(page, offset);
			}
		}
		return null;
	}

	/**
	 * Returns the offset of the first record whose fingerprint is not lower than the
	 * given one.
	 */
	private static int search(ByteBuffer records, long fingerprint) {
		int low = 0;
		int high = records.remaining() / RECORD_BYTES;
		while (low < high) {
			int middle = (low + high) >>> 1;
			if (records.getLong(records.position() + middle * RECORD_BYTES) < fingerprint) {
				low = middle + 1;
			}
			else {
				high = middle;
			}
		}
		return low * RECORD_BYTES;
	}

	/**
	 * Returns the FNV-1a hash of a key. Attackers cannot construct collisions, because
	 * the key already is a SHA-256 hash of their input.
	 */
	private static long fingerprint(String key) {
		long hash = 0xcbf29ce484222325L;
		for (int i = 0; i < key.length(); i++) {
			hash = (hash ^ key.charAt(i)) * 0x100000001b3L;
		}
		return hash;
	}

	private static String prefix(String kind, String key) {
		return kind + TransientStore.application(key) + "/";
	}

	private static TreePMap<String, Entry> under(TransientStore store, String prefix) {
		return store.entries().subMap(prefix, prefix + Character.MAX_VALUE);
	}

	private record BucketRecord(long fingerprint, long seconds, int tokens) {

		/** Returns by how much a common bound would overstate the consumption. */
		long distance(BucketRecord earlier) {
			return (this.seconds - earlier.seconds) * ((long) earlier.tokens - this.tokens);
		}

	}

	private record Position(Entry page, int offset) {
	}

}
