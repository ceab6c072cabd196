package io.submarine.cluster.benchmark.run;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The extent of a benchmark.
 *
 * @param name quick or full
 * @param heatMillis load of each kind before the first round, so that code is compiled
 * @param rounds how often each cell is run for each system, in turn
 * @param warmMillis load before the measured time of a cell
 * @param measureMillis the measured time
 * @param puts how many puts a watch is measured with
 * @param idleMillis how long new servers are idle before their processor time is
 * measured, for a quarter of that time
 * @param kills how many fail-overs
 * @param cells the loads
 */
record Plan(String name, long heatMillis, int rounds, long warmMillis, long measureMillis, int puts, long idleMillis,
		int kills, List<Cell> cells) {

	private static final int MIN_HEATING_LOADS = 6;

	static final Plan QUICK = new Plan("quick", 3_000, 3, 700, 2_500, 20, 20_000, 3, allCells());

	static final Plan FULL = new Plan("full", 10_000, 5, 1_500, 5_000, 100, 120_000, 11, allCells());

	/** Only the loads whose name has a match, as in "put 128" or "x(1|64)$". */
	Plan only(String expression) {
		Pattern pattern = Pattern.compile(expression);
		return new Plan(this.name, this.heatMillis, this.rounds, this.warmMillis, this.measureMillis, this.puts,
				this.idleMillis, this.kills,
				this.cells.stream().filter((cell) -> pattern.matcher(cell.toString()).find()).toList());
	}

	/**
	 * The loads of the warm-up: each load runs twice, because one caller and many callers
	 * use different code, and both must be compiled.
	 */
	List<Cell> heating() {
		List<Cell> small = this.cells.stream()
			.map((cell) -> new Cell(cell.operation(), 128, cell.callers()))
			.distinct()
			.toList();
		return Stream.concat(small.stream(), small.stream()).toList();
	}

	/**
	 * Returns how long each load of the warm-up runs. If few loads are selected, each
	 * runs longer, because the rounds would otherwise measure the JIT compilers.
	 */
	long heatMillisPerLoad() {
		return Math.max(this.heatMillis, MIN_HEATING_LOADS * this.heatMillis / heating().size());
	}

	private static List<Cell> allCells() {
		List<Cell> cells = new ArrayList<>();
		add(cells, "PUT", 128);
		add(cells, "PUT", 1_024);
		add(cells, "PUT", 16_384);
		add(cells, "READ", 128);
		add(cells, "LOCAL_READ", 128);
		add(cells, "TRANSACTION", 128);
		for (String operation : List.of("INCREMENT", "UPDATE")) {
			cells.add(new Cell(operation, 0, 1));
			cells.add(new Cell(operation, 0, 64));
		}
		return List.copyOf(cells);
	}

	private static void add(List<Cell> cells, String operation, int bytes) {
		for (int callers : new int[] { 1, 16, 64, 256 }) {
			cells.add(new Cell(operation, bytes, callers));
		}
	}

}
