package io.submarine.cluster.benchmark.run;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;

import io.submarine.cluster.benchmark.client.LatencyHistogram;

/**
 * The transactions that one system has committed in one round, and the runs of their
 * tasks. All times are microseconds of the system clock, which the processes share.
 */
final class TransactionRound {

	private final List<Commit> commits = new ArrayList<>();

	private final long begin;

	private long lastCommit;

	private long lastStart;

	private final Map<Integer, Long> starts = new HashMap<>();

	/**
	 * Reads the transactions.
	 * @param begin when the callers started
	 * @param report the ID, the start and the end of each transaction
	 */
	TransactionRound(long begin, String report) {
		this.begin = begin;
		StringTokenizer numbers = new StringTokenizer(report, " _");
		while (numbers.hasMoreTokens()) {
			Commit commit = new Commit(Integer.parseInt(numbers.nextToken()), Long.parseLong(numbers.nextToken()),
					Long.parseLong(numbers.nextToken()));
			this.commits.add(commit);
			this.lastCommit = Math.max(this.lastCommit, commit.end());
		}
	}

	/**
	 * Adds the runs, and verifies that exactly the committed tasks have run, each of them
	 * once.
	 */
	void match(List<TaskCluster.Run> runs) {
		Map<Integer, Long> delays = new HashMap<>();
		runs.forEach((run) -> delays.put(run.id(), run.delayMicros()));
		for (Commit commit : this.commits) {
			Long delay = delays.get(commit.id());
			if (delay != null) {
				this.starts.put(commit.id(), commit.begin() + delay);
				this.lastStart = Math.max(this.lastStart, commit.begin() + delay);
			}
		}
		if (this.starts.size() != count() || runs.size() != count()) {
			throw new IllegalStateException(("Each of %s committed tasks should have run once, but %s did not run, "
					+ "%s runs were repetitions, and %s tasks ran that this round had not committed")
				.formatted(count(), count() - this.starts.size(), runs.size() - delays.size(),
						delays.size() - this.starts.size()));
		}
	}

	int count() {
		return this.commits.size();
	}

	int highestId() {
		return this.commits.stream().mapToInt(Commit::id).max().orElseThrow();
	}

	double commitsPerSecond() {
		return 1e6 * count() / (this.lastCommit - this.begin);
	}

	/** Includes the time to drain the backlog, so that deferred work gains nothing. */
	double runsPerSecond() {
		return 1e6 * count() / (Math.max(this.lastCommit, this.lastStart) - this.begin);
	}

	/** Returns how many tasks had not started when the last transaction ended. */
	long backlog() {
		return this.starts.values().stream().filter((start) -> start > this.lastCommit).count();
	}

	double drainMillis() {
		return Math.max(0, this.lastStart - this.lastCommit) / 1e3;
	}

	void addDurationsTo(LatencyHistogram histogram) {
		this.commits.forEach((commit) -> histogram.record(1_000 * (commit.end() - commit.begin())));
	}

	/** Adds the time from the end of each transaction to the start of its task. */
	void addStartDelaysTo(LatencyHistogram histogram) {
		for (Commit commit : this.commits) {
			Long start = this.starts.get(commit.id());
			if (start != null) {
				histogram.record(1_000 * (start - commit.end()));
			}
		}
	}

	private record Commit(int id, long begin, long end) {
	}

}
