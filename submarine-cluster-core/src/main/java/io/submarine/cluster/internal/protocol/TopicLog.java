package io.submarine.cluster.internal.protocol;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The buffer of recent topic messages in a publisher or a relay. A reader holds only a
 * cursor, so a slow reader consumes no memory. The log remembers the last message that it
 * has dropped for each publisher, and a reader whose cursor has fallen out of the buffer
 * receives a marker for that message. Not thread-safe.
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

	private final Map<Long, Slot> slots = new HashMap<>();

	/** The last sequence number of each publisher, least recently active first. */
	private final Map<Long, Long> sequences = new LinkedHashMap<>(16, 0.75f, true);

	/** A marker for the last dropped item of each publisher. */
	private final Map<Long, Slot> dropped = new HashMap<>();

	private long first;

	private long end;

	private long bytes;

	public TopicLog(long capacity) {
		this.capacity = capacity;
	}

	public static boolean isMarker(TopicItem item) {
		return item.getTopic().isEmpty();
	}

	/** Returns the number of bytes that an item occupies in a buffer or a queue. */
	public static int cost(TopicItem item) {
		return ITEM_BYTES + item.getTopic().length() + item.getPayload().size();
	}

	/** Appends an item, unless it is a duplicate. */
	public void add(TopicItem item, long now) {
		if (item.getSequence() <= this.sequences.getOrDefault(item.getPublisher(), 0L)) {
			return;
		}
		this.sequences.put(item.getPublisher(), item.getSequence());
		if (this.sequences.size() > MAX_PUBLISHERS) {
			Long eldest = this.sequences.keySet().iterator().next();
			this.sequences.remove(eldest);
			this.dropped.remove(eldest);
		}
		// An item that listeners cannot receive would break their streams repeatedly.
		TopicItem kept = (item.getSerializedSize() > MAX_PAYLOAD_BYTES + BATCH_BYTES) ? marker(item) : item;
		this.slots.put(this.end, new Slot(this.end, kept, now));
		this.end++;
		this.bytes += cost(kept);
		while (this.bytes > this.capacity) {
			dropFirst();
		}
	}

	/** Drops the items that have been buffered for the retention time. */
	public void expire(long now) {
		while (!isEmpty() && now - slot(this.first).added() >= RETENTION) {
			dropFirst();
		}
	}

	private void dropFirst() {
		Slot slot = Objects.requireNonNull(this.slots.remove(this.first++));
		this.bytes -= cost(slot.item());
		if (this.sequences.containsKey(slot.item().getPublisher())) {
			this.dropped.put(slot.item().getPublisher(), new Slot(slot.index(), marker(slot.item()), slot.added()));
		}
	}

	private static TopicItem marker(TopicItem item) {
		return TopicItem.newBuilder()
			.setPublisher(item.getPublisher())
			.setSequence(item.getSequence())
			.setAgeNanos(item.getAgeNanos())
			.setPermanent(item.getPermanent())
			.build();
	}

	private Slot slot(long index) {
		return Objects.requireNonNull(this.slots.get(index));
	}

	/** Returns the cursor of the oldest buffered item. */
	public long first() {
		return this.first;
	}

	public boolean isEmpty() {
		return this.first == this.end;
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
		if (cursor < this.first) {
			this.dropped.values()
				.stream()
				.filter((slot) -> slot.index() >= cursor)
				.forEach((slot) -> reader.accept(slot.at(now)));
		}
		long next = Math.max(cursor, this.first);
		long size = 0;
		while (next < this.end && size < BATCH_BYTES) {
			Slot slot = slot(next++);
			size += cost(slot.item());
			reader.accept(slot.at(now));
		}
		return next;
	}

	/** Returns markers for the messages that their publishers no longer retry. */
	public List<TopicItem> expired(long now) {
		return this.dropped.values()
			.stream()
			.filter((slot) -> now - slot.added() >= RETENTION && now - slot.added() < MAX_EXPIRED_AGE)
			.map((slot) -> slot.at(now))
			.toList();
	}

	private record Slot(long index, TopicItem item, long added) {

		TopicItem at(long now) {
			return this.item.toBuilder().setAgeNanos(this.item.getAgeNanos() + now - this.added).build();
		}

	}

}
