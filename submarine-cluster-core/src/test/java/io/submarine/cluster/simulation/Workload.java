package io.submarine.cluster.simulation;

/** The use of one feature by a process, and the invariants of that feature. */
interface Workload {

	/** Starts a random operation. */
	void act();

	/** Checks what must hold after each task of a process that is not paused. */
	default void check() {
	}

	/** Checks what must hold when there has been no fault for a while. */
	void checkRecovered();

}
