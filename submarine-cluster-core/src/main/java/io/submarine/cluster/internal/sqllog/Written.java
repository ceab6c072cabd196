package io.submarine.cluster.internal.sqllog;

import java.util.List;

/**
 * The certain outcome of an append.
 *
 * @param changed {@code true} if the database has confirmed the commit of the row, or
 * {@code false} if the row was not inserted
 * @param rows rows after the append's anchor, with their contents and in order, which the
 * caller need not poll. Any of them can be missing, and none is returned by some
 * databases
 */
public record Written(boolean changed, List<LogRow> rows) {

	public Written(boolean changed) {
		this(changed, List.of());
	}

}
