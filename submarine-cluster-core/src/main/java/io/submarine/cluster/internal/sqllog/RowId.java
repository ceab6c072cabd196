package io.submarine.cluster.internal.sqllog;

/**
 * Identifies a row of the log. The index alone does not, because a database that loses
 * commits assigns the same index again.
 *
 * @param index the position in the log, starting at 1
 * @param tag the random number of the statement that inserted the row
 */
public record RowId(long index, long tag) {

}
