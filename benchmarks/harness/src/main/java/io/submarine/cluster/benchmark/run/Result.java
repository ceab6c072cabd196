package io.submarine.cluster.benchmark.run;

import io.submarine.cluster.benchmark.run.Row.Api;

/**
 * The figures for one line of the table. The resources are per operation, and cover all
 * processes of the system.
 *
 * @param other whether the library of the other checkout was measured
 * @param problem the reason why there are no figures, or an empty text
 */
record Result(String row, int size, String system, Api api, boolean other, String problem, double rate,
		double medianNanos, double tailNanos, double cpuNanos, double allocated, double written) {

	static Result without(Row row, int size, String system, Api api, boolean other, String problem) {
		return new Result(row.name, size, system, api, other, problem, 0, 0, 0, 0, 0, 0);
	}

	boolean isMeasured() {
		return this.problem.isEmpty();
	}

	/** Returns whether both results come from the same interface of the same system. */
	boolean isLike(Result result) {
		return this.system.equals(result.system) && this.api == result.api;
	}

}
