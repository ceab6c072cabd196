package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The transient entries and the usage of their quotas. They are stored apart from the
 * other entries, so that listings, backups and the store size exclude them without having
 * to filter them. This class is immutable.
 *
 * @param entries the transient entries by key
 * @param quotas the usage of each quota, except for quotas that are {@link Usage#UNUSED}
 * @param endedSessions the number of HTTP sessions that have expired or were evicted
 */
record TransientStore(TreePMap<String, Entry> entries, TreePMap<Quota, Usage> quotas, long endedSessions) {

	static final TransientStore EMPTY = new TransientStore(TreePMap.empty(), TreePMap.empty(), 0);

	/**
	 * The heap usage of an entry in addition to its key and value, including its place in
	 * the indexes for expiry and eviction.
	 */
	private static final long OVERHEAD = StoreCost.OVERHEAD + 192;

	/**
	 * Returns the cost of an entry. The encoded size is unsuitable because it grows with
	 * the version, so some renewals would cause an eviction.
	 */
	static long cost(Entry entry) {
		return cost(entry.getKey(), entry.getUse().getOwner(), entry.getValue().size());
	}

	static long cost(String key, String owner, int valueBytes) {
		return OVERHEAD + key.length() + owner.length() + valueBytes;
	}

	/**
	 * Returns the application in a key of the form
	 * {@code _cluster/transient/<kind>/<application>/<name>}, or an empty string if the
	 * key has fewer segments.
	 */
	static String application(String key) {
		int start = key.indexOf('/', Keys.TRANSIENT.length()) + 1;
		int end = key.indexOf('/', start);
		return (start > 0 && end > 0) ? key.substring(start, end) : "";
	}

	Usage usage(Quota quota) {
		return this.quotas.getOrDefault(quota, Usage.UNUSED);
	}

	/**
	 * Returns the number of sessions or rate limits in a quota. Each login also has an
	 * entry in the index by user name, which operators would mistake for a second login.
	 */
	int countWithoutIndex(Quota quota) {
		int index = (quota == Quota.SESSIONS)
				? this.entries.subMap(Keys.PRINCIPALS, Keys.PRINCIPALS + Character.MAX_VALUE).size() : 0;
		return Math.max(0, usage(quota).expiries().size() - index);
	}

	long bytes() {
		return this.quotas.values().stream().mapToLong(Usage::bytes).sum();
	}

	/**
	 * Returns the earliest expiry in any quota, or {@code null} if there are no entries.
	 */
	@Nullable Expiry nextExpiry() {
		Expiry next = null;
		for (Quota quota : Quotas.ALL) {
			TreePSet<Expiry> expiries = usage(quota).expiries();
			if (!expiries.isEmpty() && (next == null || expiries.first().compareTo(next) < 0)) {
				next = expiries.first();
			}
		}
		return next;
	}

	/**
	 * Returns a store in which an entry is created, replaced or deleted. The two versions
	 * of the entry may belong to different quotas.
	 */
	TransientStore replace(String key, @Nullable Entry present, @Nullable Entry next) {
		TransientStore store = new TransientStore(
				(next != null) ? this.entries.plus(key, next) : this.entries.minus(key), this.quotas,
				this.endedSessions);
		if (present != null) {
			store = store.with(present.getQuota(), store.usage(present.getQuota()).with(present, false));
		}
		return (next != null) ? store.with(next.getQuota(), store.usage(next.getQuota()).with(next, true)) : store;
	}

	/**
	 * Returns a store in which the given numbers are added to the counters of a quota.
	 */
	TransientStore count(Quota quota, long evictions, long rejections) {
		Usage usage = usage(quota);
		return with(quota, new Usage(usage.bytes(), usage.expiries(), usage.shares(), usage.evictions() + evictions,
				usage.rejections() + rejections));
	}

	TransientStore withEndedSessions(long count) {
		return new TransientStore(this.entries, this.quotas, count);
	}

	private TransientStore with(Quota quota, Usage usage) {
		return new TransientStore(this.entries,
				usage.equals(Usage.UNUSED) ? this.quotas.minus(quota) : this.quotas.plus(quota, usage),
				this.endedSessions);
	}

	/**
	 * The size, the expiry index, the shares by application and the counters of one
	 * quota.
	 */
	record Usage(long bytes, TreePSet<Expiry> expiries, TreePMap<String, Share> shares, long evictions,
			long rejections) {

		static final Usage UNUSED = new Usage(0, TreePSet.empty(), TreePMap.empty(), 0, 0);

		/**
		 * Returns the largest share, and the first by name if several are equally large.
		 */
		Share largestShare() {
			Share largest = Share.EMPTY;
			for (Share share : this.shares.values()) {
				if (share.bytes() > largest.bytes()) {
					largest = share;
				}
			}
			return largest;
		}

		private Usage with(Entry entry, boolean add) {
			Expiry expiry = new Expiry(entry.getExpiresAtMillis(), entry.getKey());
			return new Usage(this.bytes + (add ? cost(entry) : -cost(entry)),
					add ? this.expiries.plus(expiry) : this.expiries.minus(expiry),
					EvictedBuckets.isOverflow(entry) ? this.shares : sharesWith(entry, add), this.evictions,
					this.rejections);
		}

		private TreePMap<String, Share> sharesWith(Entry entry, boolean add) {
			String application = application(entry.getKey());
			Share share = this.shares.getOrDefault(application, Share.EMPTY).with(entry, add);
			return share.owners().isEmpty() ? this.shares.minus(application) : this.shares.plus(application, share);
		}

	}

}
