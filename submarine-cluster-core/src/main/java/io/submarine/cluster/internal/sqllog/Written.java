package io.submarine.cluster.internal.sqllog;

/**
 * The certain outcome of a write.
 *
 * @param changed {@code true} if the database has confirmed the commit of a change, or
 * {@code false} if nothing has changed
 * @param index the index of the appended row, or 0 if the database does not report it
 * @param timeMillis the time of the appended row, if its index is reported
 */
public record Written(boolean changed, long index, long timeMillis) {

	public Written(boolean changed) {
		this(changed, 0, 0);
	}

}
