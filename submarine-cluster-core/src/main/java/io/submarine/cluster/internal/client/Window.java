package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The request numbers of one session. The cluster keeps the result of each number until
 * all lower ones are answered, so the distance from the lowest unanswered number to the
 * highest is limited. A write whose outcome was reported as unknown keeps its number, so
 * that it can be asked for again, until the room is needed.
 * <p>
 * Guarded by the lock of {@link WriteQueue}.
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

	/** All lower numbers are answered. */
	long low() {
		return this.low;
	}

	/** The position of the newest numbered write in the order of submission. */
	long newestOrder() {
		return this.newestOrder;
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

	/** Gives a write the next number. There must be room. */
	void add(PendingWrite write) {
		write.window = this;
		write.number = this.next++;
		this.newestOrder = write.order;
		replace(write);
	}

	/** Puts a write in the place of the one with the same number. */
	void replace(PendingWrite write) {
		this.slots[index(write.number)] = write;
	}

	/** Frees the number of a write, unless another write has it by now. */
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

	/** The writes from a number on, in the order of their numbers. */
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
