package io.submarine.cluster.internal.protocol;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The buffer of recent topic messages in a publisher or a relay. A reader holds only a
 * cursor, so a slow reader consumes no memory. The log remembers the last message that it
 * has dropped for each publisher, and a reader whose cursor has fallen out of the buffer
 * receives a marker for that message.
 * <p>
 * Anonymous requests can cause any number of session events. A full log therefore drops
 * either its oldest session event or its oldest other message, depending on which kind
 * uses more space. Not thread-safe.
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

	private final long capacity;

	private final NavigableMap<Long, Slot> slots = new TreeMap<>();

	private final Partition messages = new Partition();

	private final Partition sessionEvents = new Partition();

	/** The last sequence number of each series, least recently active first. */
	private final Map<Long, Long> sequences = new LinkedHashMap<>(16, 0.75f, true);

	private final Map<Long, Markers> dropped = new HashMap<>();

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
		return ITEM_BYTES + item.getTopic().length() + item.getPayload().size();
	}

	/** Appends an item, unless it is a duplicate. */
	public void add(TopicItem item, long now) {
		if (item.getSequence() <= this.sequences.getOrDefault(series(item), 0L)) {
			return;
		}
		this.sequences.put(series(item), item.getSequence());
		if (this.sequences.size() > MAX_PUBLISHERS) {
			Long eldest = this.sequences.keySet().iterator().next();
			this.sequences.remove(eldest);
			this.dropped.remove(eldest);
		}
		// An item that listeners cannot receive would break their streams repeatedly.
		TopicItem kept = (item.getSerializedSize() > MAX_PAYLOAD_BYTES + BATCH_BYTES) ? marker(item) : item;
		Slot slot = new Slot(this.end++, kept, now);
		this.slots.put(slot.index(), slot);
		Partition partition = kept.getSessionEvent() ? this.sessionEvents : this.messages;
		partition.slots.add(slot);
		partition.bytes += cost(kept);
		while (this.messages.bytes + this.sessionEvents.bytes > this.capacity) {
			dropFirst((this.messages.bytes > this.sessionEvents.bytes) ? this.messages : this.sessionEvents);
		}
	}

	/** Drops the items that have been buffered for the retention time. */
	public void expire(long now) {
		for (Partition partition : List.of(this.messages, this.sessionEvents)) {
			while (!partition.slots.isEmpty() && now - partition.slots.getFirst().added() >= RETENTION) {
				dropFirst(partition);
			}
		}
	}

	private void dropFirst(Partition partition) {
		Slot slot = partition.slots.removeFirst();
		this.slots.remove(slot.index());
		partition.bytes -= cost(slot.item());
		this.droppedEnd = Math.max(this.droppedEnd, slot.index() + 1);
		if (this.sequences.containsKey(series(slot.item()))) {
			Slot marker = new Slot(slot.index(), marker(slot.item()), slot.added());
			this.dropped.computeIfAbsent(series(slot.item()), (series) -> new Markers(marker)).last = marker;
		}
	}

	private static TopicItem marker(TopicItem item) {
		return TopicItem.newBuilder()
			.setPublisher(item.getPublisher())
			.setSequence(item.getSequence())
			.setAgeNanos(item.getAgeNanos())
			.setAgeUnknown(item.getAgeUnknown())
			.setSessionEvent(item.getSessionEvent())
			.build();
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
		if (cursor < this.droppedEnd) {
			this.dropped.values()
				.stream()
				.map((markers) -> markers.last)
				.filter((slot) -> slot.index() >= cursor)
				.forEach((slot) -> reader.accept(slot.at(now)));
		}
		long size = 0;
		for (Slot slot : this.slots.tailMap(cursor).values()) {
			if (size >= BATCH_BYTES) {
				return slot.index();
			}
			size += cost(slot.item());
			reader.accept(slot.at(now));
		}
		return this.end;
	}

	/** Returns markers for the messages that their publishers no longer retry. */
	public List<TopicItem> expired(long now) {
		return this.dropped.values()
			.stream()
			.map((markers) -> markers.expired(now))
			.filter((slot) -> now - slot.added() >= RETENTION && now - slot.added() < MAX_EXPIRED_AGE)
			.map((slot) -> slot.at(now))
			.toList();
	}

	/** The buffered items of one kind, oldest first. */
	private static final class Partition {

		private final Deque<Slot> slots = new ArrayDeque<>();

		private long bytes;

	}

	/**
	 * The markers for the dropped items of one series. While the log overflows
	 * continuously, the last marker is always recent, so older markers are kept as well.
	 */
	private static final class Markers {

		private Slot last;

		private Slot aging;

		private Slot oldest;

		Markers(Slot first) {
			this.last = first;
			this.aging = first;
			this.oldest = first;
		}

		/**
		 * Returns the newest marker that has outlasted the retention time, or else the
		 * oldest marker.
		 */
		Slot expired(long now) {
			if (now - this.aging.added() >= RETENTION) {
				this.oldest = (now - this.last.added() >= RETENTION) ? this.last : this.aging;
				this.aging = this.last;
			}
			return this.oldest;
		}

	}

	private record Slot(long index, TopicItem item, long added) {

		TopicItem at(long now) {
			return this.item.toBuilder().setAgeNanos(this.item.getAgeNanos() + now - this.added).build();
		}

	}

}
