package io.submarine.cluster.internal.protocol;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The buffer of recent topic messages in a publisher or a relay. A reader holds only a
 * cursor, so a slow reader consumes no memory.
 * <p>
 * A full log drops the oldest messages of the publishers, topics and destinations that
 * exceed their {@link BufferShares share}. A marker with the {@link LostNames names} of
 * the dropped messages takes their place, so the numbers of a series remain consecutive,
 * and a reader learns what it has missed before it reads a later message. After the
 * retention time, all items of a series are merged into one marker that names only
 * topics. Not thread-safe.
 */
public final class TopicLog {

	public static final long DEFAULT_BYTES = 4L << 20;

	/** The payload limit, which keeps a batch below the transport's message limit. */
	public static final int MAX_PAYLOAD_BYTES = 4 << 20;

	/**
	 * The number of publishers that a log remembers. If a forgotten publisher becomes
	 * active again, new listeners report an unnecessary gap.
	 */
	public static final int MAX_PUBLISHERS = 10_000;

	private static final long RETENTION = Duration.ofSeconds(10).toNanos();

	/** Keeps long-gone publishers out of the responses to probes. */
	private static final long MAX_EXPIRED_AGE = Duration.ofMinutes(10).toNanos();

	private static final int BATCH_BYTES = 256 << 10;

	/** The estimated heap usage of an item without its topic and payload. */
	private static final int ITEM_BYTES = 160;

	/**
	 * Adjacent markers are merged only within periods of this length. A marker that kept
	 * growing during a long burst would never expire, and probes would not report it.
	 */
	private static final long MERGE_PERIOD = Duration.ofSeconds(1).toNanos();

	/** The number of series for which expired topics and pooled names are remembered. */
	private static final int MAX_NAMED_SERIES = 256;

	private static final int SERIES_NAMES_BYTES = 4 << 10;

	private final long capacity;

	private final NavigableMap<Long, Slot> slots = new TreeMap<>();

	private final BufferShares shares = new BufferShares();

	/** The known series, least recently active first. */
	private final SequencedMap<Long, Series> series = new LinkedHashMap<>(16, 0.75f, true);

	/** The series with expired topics or pooled names, least recently changed first. */
	private final SequencedSet<Series> namedSeries = new LinkedHashSet<>();

	/** The size of the names in all slots, excluding pooled names. */
	private long nameBytes;

	private long expiredEnd;

	private long droppedEnd;

	private long end;

	public TopicLog(long capacity) {
		this.capacity = capacity;
	}

	public static boolean isMarker(TopicItem item) {
		return item.getTopic().isEmpty();
	}

	/** Returns the ID of the series to which the sequence number of an item belongs. */
	public static long series(TopicItem item) {
		return item.getSessionEvent() ? ~item.getPublisher() : item.getPublisher();
	}

	/** Returns the number of bytes that an item occupies in a buffer or a queue. */
	public static int cost(TopicItem item) {
		int cost = ITEM_BYTES + item.getTopic().length() + item.getDestination().length() + item.getType().length()
				+ item.getPayload().size();
		for (TopicLoss loss : item.getLossesList()) {
			cost += LostNames.cost(loss.getPrefix());
		}
		return cost;
	}

	/** Returns the number of the first message that an item contains or replaces. */
	public static long firstSequence(TopicItem item) {
		return isMarker(item) ? item.getFirstSequence() : item.getSequence();
	}

	/** Returns the losses of a marker. A marker without names covers every name. */
	public static List<TopicLoss> losses(TopicItem marker) {
		return (marker.getLossesCount() > 0) ? marker.getLossesList()
				: List.of(TopicLoss.newBuilder().setSequence(marker.getSequence()).build());
	}

	/** Appends an item, unless it is a duplicate. */
	public void add(TopicItem item, long now) {
		Series owner = this.series.computeIfAbsent(series(item), Series::new);
		if (this.series.size() > MAX_PUBLISHERS) {
			this.series.pollFirstEntry();
		}
		if (item.getSequence() <= owner.sequence) {
			return;
		}
		owner.sequence = item.getSequence();
		Slot slot = new Slot(this.end++, owner, item, now);
		this.slots.put(slot.index, slot);
		owner.link(slot);
		// An item that listeners cannot receive would break their streams repeatedly.
		if (isMarker(item) || item.getSerializedSize() > MAX_PAYLOAD_BYTES + BATCH_BYTES) {
			drop(slot);
		}
		else {
			slot.account = this.shares.charge(owner.name + LostNames.nameOf(item), cost(item));
		}
		if (this.shares.bytes() > this.capacity) {
			makeRoom();
		}
		limitMarkers();
	}

	/** Frees an eighth of the buffer, so that the shares are rarely calculated. */
	private void makeRoom() {
		this.shares.divide(this.capacity);
		long target = Math.min(this.capacity, this.shares.bytes() - this.capacity / 8);
		List<Slot> victims = new ArrayList<>();
		for (Slot slot : this.slots.values()) {
			if (this.shares.bytes() <= target) {
				break;
			}
			if (slot.account != null && slot.account.exceedsShare()) {
				release(slot);
				victims.add(slot);
			}
		}
		victims.forEach(this::drop);
	}

	private void release(Slot slot) {
		if (slot.account != null) {
			this.shares.release(slot.account, cost(slot.item));
			slot.account = null;
		}
	}

	private void drop(Slot slot) {
		this.nameBytes += slot.toMarker().bytes();
		this.droppedEnd = Math.max(this.droppedEnd, slot.index + 1);
		merge(slot.previous, slot);
		merge(slot, slot.next);
	}

	/** Keeps the later position, because a reader may have passed the earlier one. */
	private void merge(@Nullable Slot earlier, @Nullable Slot later) {
		if (earlier == null || later == null || earlier.lost == null || later.lost == null
				|| earlier.added / MERGE_PERIOD != later.added / MERGE_PERIOD
				|| earlier.item.getAgeUnknown() != later.item.getAgeUnknown()) {
			return;
		}
		this.nameBytes -= earlier.nameBytes() + later.nameBytes();
		boolean earlierIsLarger = earlier.lost.bytes() > later.lost.bytes();
		LostNames larger = (earlierIsLarger ? earlier : later).toMarker();
		LostNames smaller = (earlierIsLarger ? later : earlier).toMarker();
		smaller.forEach(larger::add);
		later.extendTo(earlier, larger);
		this.nameBytes += larger.bytes();
		remove(earlier);
	}

	private void remove(Slot slot) {
		this.slots.remove(slot.index);
		slot.owner.unlink(slot);
	}

	private void limitMarkers() {
		long limit = Math.max(this.capacity / 2, LostNames.MAX_BYTES);
		if (this.nameBytes > limit) {
			// Small steps on the largest set preserve short names for as long as
			// possible.
			Queue<Slot> largestFirst = new PriorityQueue<>(Comparator.comparingLong(Slot::nameBytes).reversed());
			this.slots.values().stream().filter((slot) -> slot.nameBytes() > 0).forEach(largestFirst::add);
			while (this.nameBytes > limit * 3 / 4) {
				Slot slot = largestFirst.remove();
				LostNames names = slot.toMarker();
				this.nameBytes -= names.bytes();
				if (names.bytes() > SERIES_NAMES_BYTES) {
					names.shrinkTo(names.bytes() - 1);
					this.nameBytes += names.bytes();
					largestFirst.add(slot);
				}
				else {
					// Shrinking a small set would merge names that have nothing in
					// common.
					names.forEach(slot.owner.pooledNames::add);
					slot.owner.pooledNames.shrinkTo(SERIES_NAMES_BYTES);
					slot.pooled = true;
					slot.lost = slot.owner.pooledNames;
					limitNamedSeries(slot.owner);
				}
			}
		}
		// Markers alternate with messages, so it takes about a thousand publishers to
		// reach this limit.
		while (this.slots.size() > 2 * this.capacity / ITEM_BYTES + MAX_PUBLISHERS) {
			expireFirst();
		}
	}

	/** Drops the items that have been buffered for the retention time. */
	public void expire(long now) {
		while (!this.slots.isEmpty() && now - this.slots.firstEntry().getValue().added >= RETENTION) {
			expireFirst();
		}
	}

	private void expireFirst() {
		Slot slot = this.slots.firstEntry().getValue();
		remove(slot);
		release(slot);
		this.nameBytes -= slot.nameBytes();
		this.expiredEnd = slot.index + 1;
		this.droppedEnd = Math.max(this.droppedEnd, this.expiredEnd);
		slot.owner.addExpired(slot);
		limitNamedSeries(slot.owner);
	}

	private void limitNamedSeries(Series changed) {
		this.namedSeries.remove(changed);
		this.namedSeries.add(changed);
		if (this.namedSeries.size() > MAX_NAMED_SERIES) {
			Series eldest = this.namedSeries.getFirst();
			this.namedSeries.remove(eldest);
			eldest.expiredTopics.shrinkTo(0);
			eldest.pooledNames.shrinkTo(0);
		}
	}

	/** Returns the lowest cursor from which a reader misses nothing. */
	public long droppedEnd() {
		return this.droppedEnd;
	}

	public boolean isEmpty() {
		return this.slots.isEmpty();
	}

	/**
	 * Returns the cursor of a reader that has read everything. A new reader starts at 0.
	 */
	public long end() {
		return this.end;
	}

	/**
	 * Passes one batch of items to the reader, and returns the reader's next cursor.
	 */
	public long read(long cursor, long now, Consumer<TopicItem> reader) {
		long size = 0;
		if (cursor < this.expiredEnd) {
			for (TopicItem marker : expiredMarkers((slot) -> slot.index >= cursor, now)) {
				size += cost(marker);
				reader.accept(marker);
			}
		}
		for (Slot slot : this.slots.tailMap(cursor).values()) {
			if (size >= BATCH_BYTES) {
				return slot.index;
			}
			TopicItem item = slot.at(now);
			size += cost(item);
			reader.accept(item);
		}
		return this.end;
	}

	/** Returns markers for the messages that their publishers no longer retry. */
	public List<TopicItem> expired(long now) {
		return expiredMarkers((slot) -> now - slot.added >= RETENTION && now - slot.added < MAX_EXPIRED_AGE, now);
	}

	private List<TopicItem> expiredMarkers(Predicate<Slot> filter, long now) {
		List<TopicItem> markers = new ArrayList<>();
		for (Series known : this.series.values()) {
			if (known.expired != null && filter.test(known.expired)) {
				markers.add(known.expired.at(now));
			}
		}
		return markers;
	}

	/** The state of one series, whose slots form a linked list. */
	private static final class Series {

		private final String name;

		private final LostNames expiredTopics = new LostNames();

		/** The combined names of the markers that have no room for their own names. */
		private final LostNames pooledNames = new LostNames();

		private long sequence;

		private @Nullable Slot last;

		private @Nullable Slot expired;

		Series(long id) {
			this.name = Long.toHexString(id) + LostNames.END;
		}

		void link(Slot slot) {
			slot.previous = this.last;
			if (this.last != null) {
				this.last.next = slot;
			}
			this.last = slot;
		}

		void unlink(Slot slot) {
			if (slot.previous != null) {
				slot.previous.next = slot.next;
			}
			if (slot.next != null) {
				slot.next.previous = slot.previous;
			}
			else {
				this.last = slot.previous;
			}
			slot.previous = null;
			slot.next = null;
		}

		void addExpired(Slot slot) {
			slot.toMarker().forEach((prefix, number) -> {
				int topicEnd = prefix.indexOf(LostNames.END);
				this.expiredTopics.add((topicEnd >= 0) ? prefix.substring(0, topicEnd + 1) : prefix, number);
			});
			this.expiredTopics.shrinkTo(SERIES_NAMES_BYTES);
			slot.extendTo((this.expired != null) ? this.expired : slot, this.expiredTopics);
			this.expired = slot;
			this.pooledNames.removeUpTo(slot.item.getSequence());
		}

	}

	/** A message, which has an account, or a marker, which has lost names. */
	private static final class Slot {

		private final long index;

		private final Series owner;

		private final long added;

		private TopicItem item;

		private long firstSequence;

		private BufferShares.@Nullable Account account;

		private @Nullable LostNames lost;

		private boolean pooled;

		private @Nullable Slot previous;

		private @Nullable Slot next;

		Slot(long index, Series owner, TopicItem item, long added) {
			this.index = index;
			this.owner = owner;
			this.item = item;
			this.added = added;
			this.firstSequence = firstSequence(item);
		}

		long nameBytes() {
			return (this.lost != null && !this.pooled) ? this.lost.bytes() : 0;
		}

		LostNames toMarker() {
			if (this.lost != null) {
				return this.pooled ? this.lost.between(this.firstSequence, this.item.getSequence()) : this.lost;
			}
			LostNames names = new LostNames();
			if (isMarker(this.item)) {
				losses(this.item).forEach((loss) -> names.add(loss.getPrefix(), loss.getSequence()));
			}
			else {
				names.add(LostNames.nameOf(this.item), this.item.getSequence());
			}
			this.item = TopicItem.newBuilder()
				.setPublisher(this.item.getPublisher())
				.setSequence(this.item.getSequence())
				.setAgeNanos(this.item.getAgeNanos())
				.setAgeUnknown(this.item.getAgeUnknown())
				.setSessionEvent(this.item.getSessionEvent())
				.build();
			this.lost = names;
			return names;
		}

		/** Lets this marker also replace an earlier marker, given the names of both. */
		void extendTo(Slot earlier, LostNames names) {
			if (this.firstSequence - 1 > earlier.item.getSequence()) {
				// This log has never seen the messages in between.
				names.add("", this.firstSequence - 1);
			}
			this.firstSequence = Math.min(this.firstSequence, earlier.firstSequence);
			this.pooled = false;
			this.lost = names;
		}

		TopicItem at(long now) {
			TopicItem.Builder copy = this.item.toBuilder().setAgeNanos(this.item.getAgeNanos() + now - this.added);
			if (this.lost != null) {
				copy.setFirstSequence(this.firstSequence).addAllLosses(toMarker().toList());
			}
			return copy.build();
		}

	}

}
