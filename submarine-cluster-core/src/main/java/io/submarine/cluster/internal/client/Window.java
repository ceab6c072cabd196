package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * The sliding window of request numbers for one session. The cluster stores the result of
 * each request until that request and all earlier ones have been answered, so the
 * distance between the lowest unanswered number and the highest number in use is limited.
 * <p>
 * A write whose outcome was reported as unknown keeps its number so that the caller can
 * resubmit it. The number is released when a result arrives, or when the window is full
 * and a new write needs the slot.
 * <p>
 * Guarded by the monitor of the {@link WriteQueue}.
 */
final class Window {

	private final long session;

	private final int size;

	/** The writes that await a response, by request number. */
	private final NavigableMap<Long, PendingWrite> writes = new TreeMap<>();

	private long next = 1;

	private long newestOrder;

	Window(long session, int size) {
		this.session = session;
		this.size = size;
	}

	long session() {
		return this.session;
	}

	/**
	 * Returns the lower bound of the window. All lower request numbers are finished and
	 * will never be sent again.
	 */
	long low() {
		return isEmpty() ? this.next : this.writes.firstKey();
	}

	/**
	 * Returns the position, in submission order, of the write that was most recently
	 * assigned a request number.
	 */
	long newestOrder() {
		return this.newestOrder;
	}

	boolean isEmpty() {
		return this.writes.isEmpty();
	}

	boolean isNewest(PendingWrite write) {
		return write.number == this.next - 1;
	}

	boolean hasRoom() {
		if (this.next - low() == this.size && this.writes.firstEntry().getValue().isAbandoned()) {
			this.writes.pollFirstEntry();
		}
		return this.next - low() < this.size;
	}

	/**
	 * Assigns the next request number to a write. The caller must check {@link #hasRoom}
	 * first.
	 */
	void add(PendingWrite write) {
		write.window = this;
		write.number = this.next++;
		this.newestOrder = write.order;
		replace(write);
	}

	/**
	 * Stores a write under its request number, replacing any write that held the number.
	 */
	void replace(PendingWrite write) {
		this.writes.put(write.number, write);
	}

	/**
	 * Releases the request number of a write, unless another write has taken over that
	 * number in the meantime.
	 */
	void remove(PendingWrite write) {
		this.writes.remove(write.number, write);
	}

	@Nullable PendingWrite at(long number) {
		return this.writes.get(number);
	}

	/**
	 * Returns the writes whose request number is at least the given number, in ascending
	 * order.
	 */
	List<PendingWrite> from(long number) {
		return List.copyOf(this.writes.tailMap(number).values());
	}

}
