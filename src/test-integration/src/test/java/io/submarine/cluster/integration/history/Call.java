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
 */
record Call(Kind kind, String key, @Nullable String value, long version, long begin, long end) {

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
				this.end);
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
