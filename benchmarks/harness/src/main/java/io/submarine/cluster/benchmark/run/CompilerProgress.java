package io.submarine.cluster.benchmark.run;

/** Recognizes from a series of turns that the JIT compilers of a system have finished. */
final class CompilerProgress {

	/** The length of a turn, in which the ticks of Linux are precise enough. */
	static final long TURN_MILLIS = 3_000;

	/** The share of one core below which the compilers count as idle. */
	private static final double IDLE_SHARE = 0.03;

	/** A single idle turn can be a pause between two bursts. */
	private static final int IDLE_TURNS = 2;

	/**
	 * HotSpot optimizes a method only after so many calls. Before that, the compilers are
	 * idle because they have not begun.
	 */
	private static final int THRESHOLD_CALLS = 5_000;

	/** The share of one core above which the compilers distort a measurement. */
	private static final double BUSY_SHARE = 0.08;

	private long calls;

	private int idleTurns;

	void add(Turn turn) {
		this.calls += turn.calls();
		boolean idle = this.calls >= THRESHOLD_CALLS && turn.used().compilerNanos() < IDLE_SHARE * turn.nanos();
		this.idleTurns = idle ? this.idleTurns + 1 : 0;
	}

	static boolean isBusy(Turn turn) {
		return turn.used().compilerNanos() > BUSY_SHARE * turn.nanos();
	}

	boolean isFinished() {
		return this.idleTurns >= IDLE_TURNS;
	}

}
