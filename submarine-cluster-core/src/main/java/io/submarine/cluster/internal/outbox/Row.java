package io.submarine.cluster.internal.outbox;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A row of an outbox.
 *
 * @param id a random ID that is never reused
 * @param seq the number that the table has assigned, which is higher than that of every
 * row that was inserted earlier
 * @param kind the kind of the row, in at most 32 ASCII letters and digits
 * @param task the key in the column {@code task}, or 0 for {@code NULL}
 * @param group the key in the column {@code task_group}, or 0 for {@code NULL}
 * @param content a serialized operation, or {@code null} if it has not been read
 */
public record Row(long id, long seq, String kind, long task, long group, @Nullable ByteString content) {

	/** Returns a new row with the same kind and keys. */
	Row withContent(long newSeq, ByteString newContent) {
		return new Row(RowKeys.newId(), newSeq, this.kind, this.task, this.group, newContent);
	}

	Row withoutContent(long assignedSeq) {
		return new Row(this.id, assignedSeq, this.kind, this.task, this.group, null);
	}

}
