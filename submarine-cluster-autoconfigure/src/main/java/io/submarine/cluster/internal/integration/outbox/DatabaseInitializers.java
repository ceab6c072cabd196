package io.submarine.cluster.internal.integration.outbox;

/**
 * The application's migrations, which must precede the creation of the outbox's table.
 */
public interface DatabaseInitializers {

	/** Runs the initializers that have not run yet, on the calling thread. */
	void runAll();

}
