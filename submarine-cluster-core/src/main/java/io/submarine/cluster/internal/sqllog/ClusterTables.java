package io.submarine.cluster.internal.sqllog;

/**
 * The access of one cluster to its database.
 *
 * @param store the log and the snapshots
 * @param earlier the tables of the earlier releases
 * @param guard decides whether a missing cluster may be created
 */
public record ClusterTables(LogStore store, EarlierTables earlier, CreationGuard guard) {

}
