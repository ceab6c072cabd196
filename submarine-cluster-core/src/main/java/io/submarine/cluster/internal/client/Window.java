package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.List;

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

	private final @Nullable PendingWrite[] slots;

	private long low = 1;

	private long next = 1;

	private long newestOrder;

	Window(long session, int size) {
		this.session = session;
		this.slots = new PendingWrite[size];
	}

	long session() {
		return this.session;
	}

	/**
	 * Returns the lower bound of the window. All lower request numbers are finished and
	 * will never be sent again.
	 */
	long low() {
		return this.low;
	}

	/**
	 * Returns the position, in submission order, of the write that was most recently
	 * assigned a request number.
	 */
	long newestOrder() {
		return this.newestOrder;
	}

	boolean isEmpty() {
		return this.low == this.next;
	}

	boolean isNewest(PendingWrite write) {
		return write.number == this.next - 1;
	}

	boolean hasRoom() {
		while (this.next - this.low == this.slots.length) {
			PendingWrite lowest = at(this.low);
			if (lowest == null || !lowest.isAbandoned()) {
				return false;
			}
			remove(lowest);
		}
		return true;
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
	 * Stores a write in the slot for its request number, replacing any write that held
	 * the number.
	 */
	void replace(PendingWrite write) {
		this.slots[index(write.number)] = write;
	}

	/**
	 * Releases the request number of a write, unless another write has taken over that
	 * number in the meantime.
	 */
	void remove(PendingWrite write) {
		if (!write.equals(at(write.number))) {
			return;
		}
		this.slots[index(write.number)] = null;
		while (this.low < this.next && this.slots[index(this.low)] == null) {
			this.low++;
		}
	}

	@Nullable PendingWrite at(long number) {
		return (number >= this.low && number < this.next) ? this.slots[index(number)] : null;
	}

	/**
	 * Returns the writes whose request number is at least the given number, in ascending
	 * order.
	 */
	List<PendingWrite> from(long number) {
		List<PendingWrite> found = new ArrayList<>();
		for (long i = Math.max(number, this.low); i < this.next; i++) {
			PendingWrite write = at(i);
			if (write != null) {
				found.add(write);
			}
		}
		return found;
	}

	private int index(long number) {
		return (int) (number % this.slots.length);
	}

}
