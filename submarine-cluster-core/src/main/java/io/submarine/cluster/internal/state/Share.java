package io.submarine.cluster.internal.state;

import java.util.Comparator;
import java.util.List;

import io.submarine.cluster.internal.protocol.Entry;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The entries that one application has in one quota, grouped by owner and ordered for
 * eviction. Every order is derived from the entries alone, so a server that has loaded a
 * snapshot chooses the same entries as a server that has applied the log. All operations
 * take logarithmic time. This class is immutable.
 *
 * @param bytes the cost of all entries
 * @param owners the owners by name
 * @param byAge the owners, starting with the owner of the least recently used entry
 * @param bySurplus the owners, ending with the owner that has the largest surplus
 */
record Share(long bytes, TreePMap<String, Owner> owners, TreePSet<Owner> byAge, TreePSet<Owner> bySurplus) {

	private static final Comparator<Entry> LAST_USE = Comparator
		.<Entry>comparingLong((entry) -> entry.getUse().getAtMillis())
		.thenComparing(Entry::getKey);

	static final Share EMPTY = new Share(0, TreePMap.empty(),
			TreePSet.empty(Comparator.comparing(Owner::oldest, LAST_USE)),
			TreePSet.empty(Comparator.comparingLong(Owner::surplus).thenComparing(Owner::oldest, LAST_USE.reversed())));

	/**
	 * Returns a share to which an entry is added, or from which it is removed.
	 */
	Share with(Entry entry, boolean add) {
		String name = entry.getUse().getOwner();
		long change = add ? TransientStore.cost(entry) : -TransientStore.cost(entry);
		Owner before = this.owners.get(name);
		TreePSet<Owner> ages = (before != null) ? this.byAge.minus(before) : this.byAge;
		TreePSet<Owner> surpluses = (before != null) ? this.bySurplus.minus(before) : this.bySurplus;
		TreePSet<Entry> entries = (before != null) ? before.entries() : TreePSet.empty(LAST_USE);
		entries = add ? entries.plus(entry) : entries.minus(entry);
		if (entries.isEmpty()) {
			return new Share(this.bytes + change, this.owners.minus(name), ages, surpluses);
		}
		long total = ((before != null) ? before.bytes() : 0) + change;
		Owner after = new Owner(total, total - TransientStore.cost(entries.last()), entries.first(), entries);
		return new Share(this.bytes + change, this.owners.plus(name, after), ages.plus(after), surpluses.plus(after));
	}

	/**
	 * Chooses the entry to evict. This is the least recently used entry, unless another
	 * owner holds much more than the owner of that entry. Age alone would let one owner
	 * displace all others. Size alone would evict an active user who has two devices
	 * while abandoned sessions remain.
	 * @param tolerance how many times as much another owner may hold
	 * @param exempt the keys that must not be chosen
	 * @return the entry, or {@code null} if all entries are exempt
	 */
	@Nullable Entry victim(int tolerance, List<String> exempt) {
		for (Owner idle : this.byAge) {
			Entry oldest = idle.oldestExcept(exempt);
			if (oldest != null) {
				Owner largest = this.bySurplus.last();
				Entry excess = (largest.surplus() > tolerance * idle.bytes()) ? largest.oldestExcept(exempt) : null;
				return (excess != null) ? excess : oldest;
			}
		}
		return null;
	}

	/**
	 * The entries of one owner.
	 *
	 * @param bytes the cost of the entries
	 * @param surplus the cost without the most recently used entry, so that a user's only
	 * session is never evicted because of its size
	 * @param oldest the least recently used entry
	 * @param entries the entries in the order of their last use
	 */
	record Owner(long bytes, long surplus, Entry oldest, TreePSet<Entry> entries) {

		private @Nullable Entry oldestExcept(List<String> exempt) {
			for (Entry entry : this.entries) {
				if (!exempt.contains(entry.getKey())) {
					return entry;
				}
			}
			return null;
		}

	}

}
