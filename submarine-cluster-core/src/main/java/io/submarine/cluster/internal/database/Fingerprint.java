package io.submarine.cluster.internal.database;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.JobSummary;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Summarizes the entries that survive a takeover, in order to tell whether a backup is
 * outdated. The progress of jobs is kept apart from the data. It changes at every run,
 * and a takeover does not depend on it, because runs that may have started are not caught
 * up.
 *
 * @param count the number of entries other than the records of runs. Deletions alone
 * lower this number
 * @param newestRevision the highest revision of those entries, which every write raises
 * @param instructions the schedule of each job, and what operators have told it to do
 * @param runs the entries that record runs
 * @param coveredUntilMillis the latest time for which any job has run
 */
record Fingerprint(long count, long newestRevision, Map<String, String> instructions, List<Entry> runs,
		long coveredUntilMillis) {

	static final Fingerprint NONE = new Fingerprint(-1, 0, Map.of(), List.of(), 0);

	static Fingerprint of(ClusterState state) {
		LongSummaryStatistics data = new LongSummaryStatistics();
		List<Entry> runs = new ArrayList<>();
		state.persistentEntries().forEach((entry) -> {
			if (Keys.recordsRuns(entry.getKey())) {
				runs.add(entry);
			}
			else {
				data.accept(entry.getModRevision());
			}
		});
		Map<String, String> instructions = new HashMap<>();
		long coveredUntilMillis = 0;
		for (Entry entry : runs) {
			if (entry.getKey().startsWith(Keys.JOBS)) {
				JobSummary job = JobSummary.of(entry.getValue());
				instructions.put(entry.getKey(), job.instructions());
				coveredUntilMillis = Math.max(coveredUntilMillis, job.coveredUntilMillis());
			}
		}
		return new Fingerprint(data.getCount(), data.getMax(), instructions, runs, coveredUntilMillis);
	}

	/**
	 * Returns whether the two states differ at most in the progress of jobs.
	 */
	boolean hasSameDataAs(Fingerprint other) {
		return this.count == other.count && this.newestRevision == other.newestRevision
				&& this.instructions.equals(other.instructions);
	}

}
