package io.submarine.cluster.internal.database;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The content of the tables as one instance has read it.
 *
 * @param row the cluster row
 * @param running the other instances that may be running, including those that have not
 * been admitted yet
 * @param backup the position of the newest complete backup, or {@code null} if the
 * instance did not look for a backup because it knew a leader
 */
public record Tables(ClusterRow row, List<InstanceRow> running, @Nullable LogPosition backup) {
}
