package io.submarine.cluster.benchmark.client;

import java.util.concurrent.CompletableFuture;

/** What one system does for one operation of the table. */
@FunctionalInterface
public interface Workload {

	/** The result of an operation that blocks until it is complete. */
	CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

	/** Creates the data and the listeners, which is not measured. */
	Operation prepare(Trial trial) throws Exception;

	/** Returns an operation that occupies the caller's thread. */
	static Operation blocking(Action action) {
		return (caller) -> {
			action.run();
			return DONE;
		};
	}

	/** One measured call, which fails if its result is wrong. */
	@FunctionalInterface
	interface Operation {

		CompletableFuture<?> call(int caller) throws Exception;

	}

	@FunctionalInterface
	interface Action {

		void run() throws Exception;

	}

}
