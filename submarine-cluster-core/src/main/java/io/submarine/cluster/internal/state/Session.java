package io.submarine.cluster.internal.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of a client's commands by request number until the client
 * acknowledges them. The cached results are used to detect retries and to repeat the
 * original reply. This class is immutable.
 * <p>
 * Results are almost always added at the end and removed from the beginning. A session is
 * therefore stored as a range of a sorted array, which successive versions of the session
 * share. This is safe because a slot never changes once it is filled. Only one thread at
 * a time may add results to versions that share an array.
 */
final class Session {

	static final Session NEW = new Session(1, new Result[0], 0, 0, 0, 0);

	private static final Comparator<Result> BY_NUMBER = Comparator.comparingLong(Result::number);

	private final long acknowledgedBelow;

	private final Result[] slots;

	private final int from;

	private final int to;

	private final long bytes;

	/**
	 * The encoded size of the results that have been acknowledged but are still
	 * referenced by the shared array.
	 */
	private final long droppedBytes;

	private Session(long acknowledgedBelow, Result[] slots, int from, int to, long bytes, long droppedBytes) {
		this.acknowledgedBelow = acknowledgedBelow;
		this.slots = slots;
		this.from = from;
		this.to = to;
		this.bytes = bytes;
		this.droppedBytes = droppedBytes;
	}

	long acknowledgedBelow() {
		return this.acknowledgedBelow;
	}

	int size() {
		return this.to - this.from;
	}

	/**
	 * Returns the total encoded size of the cached results.
	 */
	long bytes() {
		return this.bytes;
	}

	/**
	 * Returns the cached results, ordered by request number.
	 */
	List<Result> results() {
		return List.of(Arrays.copyOfRange(this.slots, this.from, this.to));
	}

	@Nullable Reply reply(long number) {
		int slot = search(number);
		return (slot >= 0) ? this.slots[slot].reply() : null;
	}

	/**
	 * Finds the slot of the given request number. The return value has the same meaning
	 * as for {@link Arrays#binarySearch}.
	 */
	private int search(long number) {
		if (size() == 0 || number > this.slots[this.to - 1].number()) {
			return -this.to - 1;
		}
		return Arrays.binarySearch(this.slots, this.from, this.to, new Result(number, Reply.getDefaultInstance()),
				BY_NUMBER);
	}

	/**
	 * Returns a session without the results whose request number is less than the given
	 * number. Returns this session if those results have already been acknowledged.
	 */
	Session acknowledge(long below) {
		if (below <= this.acknowledgedBelow) {
			return this;
		}
		int first = this.from;
		long left = this.bytes;
		for (; first < this.to && this.slots[first].number() < below; first++) {
			left -= this.slots[first].reply().getSerializedSize();
		}
		long dropped = this.droppedBytes + this.bytes - left;
		// Copy the array once the acknowledged results in it take more memory than the
		// remaining results, because only the remaining results count toward the store
		// size limit.
		return (dropped > left)
				? new Session(below, Arrays.copyOfRange(this.slots, first, this.to), 0, this.to - first, left, 0)
				: new Session(below, this.slots, first, this.to, left, dropped);
	}

	/**
	 * Returns a session that also caches the given reply. The request number must not
	 * have a cached result yet.
	 */
	Session remember(long number, Reply reply) {
		int slot = -search(number) - 1;
		long size = this.bytes + reply.getSerializedSize();
		if (slot == this.to && slot < this.slots.length && this.slots[slot] == null) {
			this.slots[slot] = new Result(number, reply);
			return new Session(this.acknowledgedBelow, this.slots, this.from, this.to + 1, size, this.droppedBytes);
		}
		Result[] copy = new Result[2 * size() + 1];
		int before = slot - this.from;
		System.arraycopy(this.slots, this.from, copy, 0, before);
		copy[before] = new Result(number, reply);
		System.arraycopy(this.slots, slot, copy, before + 1, this.to - slot);
		return new Session(this.acknowledgedBelow, copy, 0, size() + 1, size, 0);
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof Session session && session.acknowledgedBelow == this.acknowledgedBelow
				&& session.results().equals(results());
	}

	@Override
	public int hashCode() {
		return Long.hashCode(this.acknowledgedBelow);
	}

	/**
	 * The cached reply to the command with the given request number.
	 */
	record Result(long number, Reply reply) {
	}

}
