package io.submarine.cluster.internal.job;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.job.JobRun;

/**
 * Describes which runs may be missing from the job records, because a takeover may have
 * lost writes.
 *
 * @param takeover the time of that takeover
 * @param until the previous cluster cannot have started a run that was due later. This
 * time is after the takeover if the clocks of that cluster were ahead
 * @param revision the first revision after the takeover
 */
record LostRuns(Instant takeover, Instant until, long revision) {

	static final LostRuns NONE = new LostRuns(Instant.MIN, Instant.MIN, 0);

	static LostRuns of(Entry entry) {
		DatabaseView.DataLoss loss = DatabaseView.DataLoss.parse(entry.getValue().toStringUtf8());
		return (loss != null) ? new LostRuns(loss.takeover(), loss.activeUntil(), entry.getModRevision()) : NONE;
	}

	/**
	 * Returns whether a run was recorded before the takeover. Fencing tokens are
	 * revisions, so the result does not depend on any clock.
	 */
	boolean follows(JobRun run) {
		return run.token() < this.revision;
	}

}
