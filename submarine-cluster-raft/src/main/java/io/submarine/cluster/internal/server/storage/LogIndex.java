package io.submarine.cluster.internal.server.storage;

import java.util.Arrays;

import io.submarine.cluster.internal.server.storage.LogFormat.Stored;
import org.jspecify.annotations.Nullable;

/**
 * Maps a contiguous range of Raft log indexes to positions in the log files. Uses
 * parallel arrays to save memory, because a log can hold several hundred thousand
 * entries. Not thread-safe.
 */
final class LogIndex {

	private final long first;

	private int size;

	private LogFile[] files = new LogFile[0];

	private long[] offsets = new long[0];

	private int[] lengths = new int[0];

	/**
	 * Creates an empty index whose first log entry will have the given log index.
	 */
	LogIndex(long first) {
		this.first = first;
	}

	long first() {
		return this.first;
	}

	/**
	 * Returns the last log index, or {@code first() - 1} if there are no log entries.
	 */
	long last() {
		return this.first + this.size - 1;
	}

	/**
	 * Appends the position of the next log entry.
	 */
	void add(LogFile file, Stored entry) {
		if (this.size == this.files.length) {
			int capacity = this.size + this.size / 2 + 16;
			this.files = Arrays.copyOf(this.files, capacity);
			this.offsets = Arrays.copyOf(this.offsets, capacity);
			this.lengths = Arrays.copyOf(this.lengths, capacity);
		}
		this.files[this.size] = file;
		this.offsets[this.size] = entry.offset();
		this.lengths[this.size++] = entry.length();
	}

	void removeAfter(long index) {
		this.size = Math.clamp(index + 1 - this.first, 0, this.size);
	}

	/**
	 * Returns a copy that starts at the given log index, which must not be less than
	 * {@link #first}.
	 */
	LogIndex from(long index) {
		LogIndex copy = new LogIndex(index);
		if (index <= last()) {
			int skipped = (int) (index - this.first);
			copy.size = this.size - skipped;
			copy.files = Arrays.copyOfRange(this.files, skipped, this.size);
			copy.offsets = Arrays.copyOfRange(this.offsets, skipped, this.size);
			copy.lengths = Arrays.copyOfRange(this.lengths, skipped, this.size);
		}
		return copy;
	}

	@Nullable Position find(long index) {
		if (index < this.first || index > last()) {
			return null;
		}
		int at = (int) (index - this.first);
		return new Position(this.files[at], this.offsets[at], this.lengths[at]);
	}

	record Position(LogFile file, long offset, int length) {
	}

}
