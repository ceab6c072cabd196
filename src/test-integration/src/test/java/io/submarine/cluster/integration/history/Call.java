package io.submarine.cluster.integration.history;

import org.jspecify.annotations.Nullable;

/**
 * One call as its client saw it. Keys are written and read, never deleted, and no value
 * is written twice: a value identifies its write, and the versions of a key are its
 * history.
 *
 * @param kind what was asked for
 * @param key the key
 * @param value what was written or read; {@code null} if there was no entry
 * @param version of the entry written or read; 0 if there was no entry or no answer
 * @param begin when it was sent, by {@link System#nanoTime()}
 * @param end when it was answered
 * @param expected the version that a compare-and-set required, or {@link #ANY}. A failed
 * compare-and-set is a refused write, and a read of the entry that it found
 */
record Call(Kind kind, String key, @Nullable String value, long version, long begin, long end, long expected) {

	static final long ANY = -1;

	Call(Kind kind, String key, @Nullable String value, long version, long begin, long end) {
		this(kind, key, value, version, begin, end, ANY);
	}

	/** Reverses {@link #toLine()}. */
	static Call parse(String line) {
		String[] words = line.split(" ", 7);
		return new Call(Kind.valueOf(words[0]), words[1], (words.length > 6) ? words[6] : null,
				Long.parseLong(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4]), Long.parseLong(words[5]));
	}

	/** Requires a key without spaces, and a value without line breaks. */
	String toLine() {
		return "%s %s %s %s %s %s".formatted(this.kind, this.key, this.version, this.begin, this.end, this.expected)
				+ ((this.value != null) ? " " + this.value : "");
	}

	boolean isConditional() {
		return this.expected != ANY;
	}

	boolean isWrite() {
		return this.kind == Kind.WRITTEN || this.kind == Kind.REFUSED || this.kind == Kind.UNKNOWN;
	}

	/** Returns whether this call proves which value a version had. */
	boolean isFact() {
		return this.version > 0;
	}

	@Override
	public String toString() {
		return "%s '%s' %s version %s [%s, %s]".formatted(this.kind, this.key, this.value, this.version, this.begin,
				this.end) + (isConditional() ? " expecting version " + this.expected : "");
	}

	enum Kind {

		/** A write that was acknowledged. */
		WRITTEN,

		/** A write that was certainly not applied. */
		REFUSED,

		/** A write that may have been applied, or may be applied later. */
		UNKNOWN,

		/** A linearizable read. */
		READ,

		/** A change seen by a watch; it was committed earlier. */
		WATCHED

	}

}
