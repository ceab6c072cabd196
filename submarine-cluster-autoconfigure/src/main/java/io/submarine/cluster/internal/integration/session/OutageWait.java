package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Gives session operations enough time to outlast a restart or a failover of the
 * database. A longer timeout is safer than a retry, because the client resends a write
 * under the same request number, so the cluster applies it only once. Thread-safe.
 */
final class OutageWait {

	/** The time for which a request waits for a connection with HikariCP's defaults. */
	private static final Duration LIMIT = Duration.ofSeconds(30);

	/** Without a pool of request threads, nothing else limits the waiting requests. */
	private final Semaphore places = new Semaphore(1_000);

	private final Duration operationTimeout;

	OutageWait(Duration operationTimeout) {
		this.operationTimeout = operationTimeout;
	}

	Duration limit() {
		return (this.operationTimeout.compareTo(LIMIT) > 0) ? this.operationTimeout : LIMIT;
	}

	/** Starts an operation, which gets the ordinary timeout if too many are waiting. */
	<T> CompletableFuture<T> call(Function<Duration, CompletableFuture<T>> operation) {
		return !this.places.tryAcquire() ? operation.apply(this.operationTimeout)
				: CompletableFuture.completedFuture(limit())
					.thenCompose(operation)
					.whenComplete((result, failure) -> this.places.release());
	}

}
