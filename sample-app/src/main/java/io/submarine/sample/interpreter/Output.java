package io.submarine.sample.interpreter;

import java.util.Locale;

/**
 * Collects the output of a run. If the output exceeds the size limit, the middle is
 * dropped and only the beginning and the end are kept. This class is thread-safe.
 */
final class Output {

	private final long headSize;

	private final long tailSize;

	private final StringBuilder head = new StringBuilder();

	private final StringBuilder tail = new StringBuilder();

	private long headBytes;

	private long tailBytes;

	private long dropped;

	private long appended;

	/**
	 * Creates an empty output buffer.
	 * @param size the maximum size of the text in bytes after JSON encoding, not counting
	 * the marker that indicates truncation
	 */
	Output(long size) {
		this.headSize = size - size / 4;
		this.tailSize = size / 4;
	}

	synchronized void append(String text) {
		this.appended += text.length();
		for (int i = 0; i < text.length(); i++) {
			char one = text.charAt(i);
			long bytes = size(one);
			if (this.tail.isEmpty() && this.headBytes + bytes <= this.headSize) {
				this.head.append(one);
				this.headBytes += bytes;
			}
			else {
				this.tail.append(one);
				this.tailBytes += bytes;
			}
		}
		dropFromTail();
	}

	private void dropFromTail() {
		int drop = 0;
		while (this.tailBytes > this.tailSize) {
			this.tailBytes -= size(this.tail.charAt(drop++));
		}
		this.tail.delete(0, drop);
		this.dropped += drop;
	}

	/**
	 * Returns the total number of characters appended so far, including dropped
	 * characters. Callers compare this count to detect new output.
	 */
	synchronized long appended() {
		return this.appended;
	}

	synchronized String text() {
		return (this.dropped == 0) ? this.head.toString() + this.tail : String.format(Locale.ROOT,
				"%s\n[... %,d characters omitted ...]\n%s", this.head, this.dropped, this.tail);
	}

	/**
	 * Returns the number of bytes that a character occupies in a UTF-8 JSON string,
	 * including escaping. Each half of a surrogate pair is counted as three bytes, which
	 * is an upper estimate.
	 */
	private static int size(char one) {
		if (one < ' ') {
			return (one == '\n' || one == '\t' || one == '\r') ? 2 : 6;
		}
		if (one < 0x80) {
			return (one == '"' || one == '\\') ? 2 : 1;
		}
		return (one < 0x800) ? 2 : 3;
	}

}
