package io.submarine.cluster.benchmark.run;

/**
 * What one line of the table has done in one round.
 *
 * @param used the resources of all processes of the measured system
 * @param idleNanos the CPU time that the waiting systems have used meanwhile
 */
record Turn(long calls, long nanos, double medianNanos, double tailNanos, Usage used, long idleNanos, Traffic traffic) {

	double rate() {
		return 1e9 * this.calls / this.nanos;
	}

}
