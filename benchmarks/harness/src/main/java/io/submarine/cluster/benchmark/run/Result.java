package io.submarine.cluster.benchmark.run;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

import io.submarine.cluster.benchmark.run.Row.Api;

/**
 * The figures for one line of the table.
 *
 * @param pass this library's system, with which the line has taken turns
 * @param other whether the library of the other checkout was measured
 * @param problem the reason why there are no figures, or an empty text
 * @param turns one turn for each round
 */
record Result(String row, int size, String pass, String system, Api api, boolean other, String problem,
		List<Turn> turns) {

	Result with(Turn turn) {
		List<Turn> more = new ArrayList<>(this.turns);
		more.add(turn);
		return new Result(this.row, this.size, this.pass, this.system, this.api, this.other, this.problem, more);
	}

	Result withProblem(String reason) {
		return new Result(this.row, this.size, this.pass, this.system, this.api, this.other, reason, List.of());
	}

	boolean isMeasured() {
		return this.problem.isEmpty();
	}

	/** Returns whether both results come from the same interface of the same system. */
	boolean isLike(Result result) {
		return this.pass.equals(result.pass) && this.system.equals(result.system) && this.api == result.api;
	}

	/** Returns whether both results come from the same rounds. */
	boolean tookTurnsWith(Result result) {
		return this.row.equals(result.row) && this.pass.equals(result.pass) && this.size == result.size;
	}

	String label() {
		return (this.other ? "other " : "") + this.system + this.api.suffix;
	}

	double[] rounds(ToDoubleFunction<Turn> figure) {
		return this.turns.stream().mapToDouble(figure).toArray();
	}

	double perCall(ToDoubleFunction<Turn> figure) {
		return total(figure) / total(Turn::calls);
	}

	double perSecond(ToDoubleFunction<Turn> figure) {
		return 1e9 * total(figure) / total(Turn::nanos);
	}

	private double total(ToDoubleFunction<Turn> figure) {
		return this.turns.stream().mapToDouble(figure).sum();
	}

}
