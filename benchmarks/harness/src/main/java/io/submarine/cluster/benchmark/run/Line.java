package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * One line of the table while it is measured. After a failure, it takes no more turns,
 * and the other lines continue.
 */
final class Line {

	/** The beginning of a problem that makes the benchmark fail. */
	static final String FAILED = "FAILED: ";

	private final Row row;

	private final Contestant contestant;

	private Result result;

	Line(Row row, Contestant contestant, Result empty) {
		this.row = row;
		this.contestant = contestant;
		this.result = empty;
	}

	/** Reports a failure, and returns it as the problem of a result. */
	static String problem(Exception ex) {
		String problem = FAILED + String.valueOf(ex.getMessage()).replaceAll("\\s+", " ");
		System.err.println(problem);
		return problem;
	}

	/**
	 * Takes a turn without recording it.
	 * @param running all systems that are running
	 * @return the turn, unless the line has failed
	 */
	Optional<Turn> run(long millis, List<Contestant> running) {
		if (!this.result.isMeasured()) {
			return Optional.empty();
		}
		List<Contestant> waiting = running.stream().filter((each) -> each != this.contestant).toList();
		if (this.row.runsByItself) {
			waiting.forEach(Contestant::endTrial);
		}
		try {
			return Optional.of(this.contestant.run(this, millis, waiting));
		}
		catch (IOException | RuntimeException ex) {
			fail(ex);
			this.contestant.endTrial();
			return Optional.empty();
		}
	}

	void add(Turn turn) {
		this.result = this.result.with(turn);
	}

	void fail(Exception ex) {
		if (this.result.isMeasured()) {
			this.result = this.result.withProblem(problem(ex));
		}
	}

	Row row() {
		return this.row;
	}

	Result result() {
		return this.result;
	}

	@Override
	public String toString() {
		return "%s, size %s, %s".formatted(this.row.name, this.result.size(), this.result.label());
	}

}
