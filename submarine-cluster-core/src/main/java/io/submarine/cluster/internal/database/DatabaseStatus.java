package io.submarine.cluster.internal.database;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * What the membership rules know about the database at the time of a decision.
 *
 * @param tables the last content that was read, or {@code null} if there is none yet
 * @param problem why the last poll failed, if it did
 * @param admitted the other instances that are running and have been admitted
 * @param renewed whether some voter has recently renewed its lease
 * @param log the local log, which is empty if the log comes from another database
 * @param takeoverProblem why the last takeover failed, if that was recently
 * @param backupProblem why the last backup failed, if it did
 */
public record DatabaseStatus(@Nullable Tables tables, @Nullable String problem, List<InstanceRow> admitted,
		boolean renewed, LocalLog log, @Nullable String takeoverProblem, @Nullable String backupProblem) {
}
