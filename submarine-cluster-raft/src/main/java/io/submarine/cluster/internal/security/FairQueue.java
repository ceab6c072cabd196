package io.submarine.cluster.internal.security;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

import org.jspecify.annotations.Nullable;

/**
 * A queue whose items belong to remote IP addresses, and in which an address with many
 * items cannot delay or displace the items of other addresses. This class is not
 * thread-safe.
 * <p>
 * A single IPv6 host can use any number of addresses, so taking turns by address is not
 * enough. Taking turns by network is not enough either, because an attacker can be in the
 * same network as the instances. The queue is therefore a tree in which the networks take
 * turns, and the addresses of each network share the turns of that network.
 *
 * @param <T> the item type
 */
public final class FairQueue<T> {

	/** The /24 network and the address. */
	private static final int[] IPV4_PREFIX_BYTES = { 3, 4 };

	/** The /48 site, the /64 network and the address. */
	private static final int[] IPV6_PREFIX_BYTES = { 6, 8, 16 };

	private final Group<T> root = new Group<>();

	/**
	 * Adds an item after the other items of its address.
	 * @param address the address that the item belongs to
	 * @param item the item
	 */
	public void addLast(InetAddress address, T item) {
		this.root.grow(prefixes(address)).addLast(item);
	}

	/**
	 * Adds an item before the other items of its address.
	 */
	void addFirst(InetAddress address, T item) {
		this.root.grow(prefixes(address)).addFirst(item);
	}

	/**
	 * Removes an item if the queue contains it.
	 * @param address the address with which the item was added
	 * @param item the item
	 */
	public void remove(InetAddress address, T item) {
		this.root.remove(prefixes(address), item);
	}

	/**
	 * Removes and returns the first item of the address whose turn it is.
	 * @return the item, or {@code null} if the queue is empty
	 */
	@Nullable T poll() {
		return this.root.poll();
	}

	/**
	 * Returns the first item of an address without removing the item.
	 * @param address the address
	 * @return the item, or {@code null} if the address has no items
	 */
	public @Nullable T firstOf(InetAddress address) {
		Group<T> group = this.root;
		for (ByteBuffer prefix : prefixes(address)) {
			group = group.subgroups.get(prefix);
			if (group == null) {
				return null;
			}
		}
		return group.items.peekFirst();
	}

	/**
	 * Selects the network with the most items, and within that network the address with
	 * the most items. Returns the first item of that address without removing the item.
	 * @return the item, or {@code null} if the queue is empty
	 */
	public @Nullable T firstOfBusiest() {
		Group<T> group = this.root;
		while (!group.subgroups.isEmpty()) {
			group = group.subgroups.values().stream().reduce((a, b) -> (b.size > a.size) ? b : a).orElseThrow();
		}
		return group.items.peekFirst();
	}

	private static List<ByteBuffer> prefixes(InetAddress address) {
		byte[] bytes = address.getAddress();
		return Arrays.stream((address instanceof Inet4Address) ? IPV4_PREFIX_BYTES : IPV6_PREFIX_BYTES)
			.mapToObj((length) -> ByteBuffer.wrap(bytes, 0, length))
			.toList();
	}

	/**
	 * A network, which has only subgroups, or an address, which has only items. Empty
	 * subgroups are removed, so the tree does not grow with the addresses it has seen.
	 */
	private static final class Group<T> {

		/**
		 * The subgroups by address prefix, in the order of their turns.
		 */
		private final SequencedMap<ByteBuffer, Group<T>> subgroups = new LinkedHashMap<>(2);

		private final Deque<T> items = new ArrayDeque<>(1);

		/**
		 * The number of items in this group, including all of its subgroups.
		 */
		private int size;

		/**
		 * Counts a new item, and returns the deque to which the caller must add it.
		 */
		private Deque<T> grow(List<ByteBuffer> prefixes) {
			this.size++;
			return prefixes.isEmpty() ? this.items
					: this.subgroups.computeIfAbsent(prefixes.get(0), (prefix) -> new Group<>())
						.grow(prefixes.subList(1, prefixes.size()));
		}

		private boolean remove(List<ByteBuffer> prefixes, T item) {
			boolean removed;
			if (prefixes.isEmpty()) {
				removed = this.items.remove(item);
			}
			else {
				Group<T> subgroup = this.subgroups.get(prefixes.get(0));
				removed = subgroup != null && subgroup.remove(prefixes.subList(1, prefixes.size()), item);
				this.subgroups.computeIfPresent(prefixes.get(0), (prefix, group) -> (group.size > 0) ? group : null);
			}
			this.size -= removed ? 1 : 0;
			return removed;
		}

		private @Nullable T poll() {
			if (this.size == 0) {
				return null;
			}
			this.size--;
			if (this.subgroups.isEmpty()) {
				return this.items.pollFirst();
			}
			ByteBuffer prefix = this.subgroups.sequencedKeySet().getFirst();
			Group<T> next = Objects.requireNonNull(this.subgroups.remove(prefix));
			T item = next.poll();
			if (next.size > 0) {
				this.subgroups.put(prefix, next);
			}
			return item;
		}

	}

}
