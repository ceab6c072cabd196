package io.submarine.cluster.internal.sqllog;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A row of the log, as a poll returns it.
 *
 * @param id the row's index and tag
 * @param writer the random number of the process that appended the row
 * @param timeMillis the time of the database's clock when the row was appended
 * @param content the content, or {@code null} if the row is the poll's anchor or is too
 * large for a poll
 * @param size the number of bytes in the content, even if that is omitted
 */
public record LogRow(RowId id, long writer, long timeMillis, @Nullable ByteString content, int size) {

	public LogRow(RowId id, long writer, long timeMillis, ByteString content) {
		this(id, writer, timeMillis, content, content.size());
	}

}
