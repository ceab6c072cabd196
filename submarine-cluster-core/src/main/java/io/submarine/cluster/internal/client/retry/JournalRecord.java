package io.submarine.cluster.internal.client.retry;

import java.util.stream.Stream;

import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.protocol.Operation;
import org.jspecify.annotations.Nullable;

/**
 * A single record in the journal.
 *
 * @param kind the type of the record
 * @param number the sequence number of the submission in its journal, starting at 1. For
 * {@link Kind#SETTLED}, the number up to which all submissions have an outcome
 * @param change the put or delete operation, or {@code null} for {@link Kind#SETTLED}
 */
record JournalRecord(Kind kind, long number, @Nullable Operation change) {

	static JournalRecord of(Submission submission) {
		return new JournalRecord(submission.replaceable ? Kind.REPLACEABLE : Kind.KEPT, submission.number,
				submission.change);
	}

	static JournalRecord settled(long number) {
		return new JournalRecord(Kind.SETTLED, number, null);
	}

	/**
	 * The type of a journal record.
	 */
	enum Kind {

		/**
		 * A submission that a later submission for the same key may replace.
		 */
		REPLACEABLE(1),

		/**
		 * A submission that is never replaced by a later submission for the same key.
		 */
		KEPT(2),

		/**
		 * A checkpoint stating that all submissions up to a sequence number have been
		 * committed or have failed permanently.
		 */
		SETTLED(3);

		/**
		 * The byte that identifies this kind of record in the file.
		 */
		final byte code;

		Kind(int code) {
			this.code = (byte) code;
		}

		static @Nullable Kind of(byte code) {
			return Stream.of(values()).filter((kind) -> kind.code == code).findFirst().orElse(null);
		}

	}

}
