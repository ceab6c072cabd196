package io.submarine.tutorial;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * What has happened to the runs of the jobs during one event. The counts do not rely on
 * the records of either scheduler.
 */
record RunCounts(long missed, long repeated, long rolledBackOnHealthy, long rolledBackOnKilled) {

	/**
	 * The longest expected delay between a scheduler's decision and the start of the run.
	 */
	private static final long START_DELAY_MILLIS = 5_000;

	/**
	 * Counts the runs of one job in a time span. A run is not missed if it was due during
	 * another run, because both schedulers deliberately skip it.
	 * @param runs all runs of the job, including those before the time span
	 * @param period the period of the job in milliseconds
	 * @param from the start of the time span, inclusive
	 * @param to the end of the time span, exclusive
	 */
	static RunCounts of(List<Run> runs, long period, long from, long to) {
		Predicate<Run> inSpan = (run) -> run.start() >= from && run.start() < to;
		Map<Long, Run> byDueTime = new HashMap<>();
		long repeated = 0;
		for (Run run : runs.stream().sorted(Comparator.comparingLong(Run::start)).toList()) {
			long due = run.start() / period * period;
			Run earlier = byDueTime.put(due, run);
			if (earlier == null) {
				continue;
			}
			// A run that is caught up can start just after the next run became due.
			if (!byDueTime.containsKey(due - period) && earlier.start() - due < START_DELAY_MILLIS
					&& earlier.end() <= run.start()) {
				byDueTime.put(due - period, earlier);
			}
			else if (inSpan.test(run)) {
				repeated++;
			}
		}
		long missed = LongStream
			.iterate((from + period - 1) / period * period, (due) -> due < to, (due) -> due + period)
			.filter((due) -> !byDueTime.containsKey(due))
			.filter((due) -> runs.stream().anyMatch((run) -> run.start() > due))
			.filter((due) -> runs.stream().noneMatch((run) -> run.start() <= due && due < run.end()))
			.count();
		List<Run> rolledBack = runs.stream().filter(inSpan).filter((run) -> !run.committed()).toList();
		long killed = rolledBack.stream().filter(Run::killed).count();
		return new RunCounts(missed, repeated, rolledBack.size() - killed, killed);
	}

	/**
	 * One run, which is {@code killed} if its process received SIGKILL before the run
	 * ended.
	 */
	record Run(long start, long end, boolean committed, boolean killed) {

		static final long IN_PROGRESS = Long.MAX_VALUE;

	}

}
