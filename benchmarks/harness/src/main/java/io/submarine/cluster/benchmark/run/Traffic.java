package io.submarine.cluster.benchmark.run;

/**
 * The work that a system has given its database.
 *
 * @param flushes the durable commits, counted once if they share a flush
 */
record Traffic(long roundTrips, long flushes) {

	static final Traffic NONE = new Traffic(0, 0);

	Traffic minus(Traffic earlier) {
		return new Traffic(this.roundTrips - earlier.roundTrips, this.flushes - earlier.flushes);
	}

}
