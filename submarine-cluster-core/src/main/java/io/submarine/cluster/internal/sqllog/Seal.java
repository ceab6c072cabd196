package io.submarine.cluster.internal.sqllog;

/**
 * The mark of a complete snapshot whose log row exists.
 *
 * @param row the last row that the snapshot includes
 * @param timeMillis the time of the database's clock when that row was appended
 */
public record Seal(RowId row, long timeMillis) {

}
