package io.submarine.cluster.internal.integration.locking;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.submarine.cluster.internal.jdbc.Postgres;
import io.submarine.cluster.internal.lock.SettlingLock;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Breaks a deadlock behind PgBouncer. Transactions that wait for the confirmation of
 * their locks can occupy all connections, so that no heartbeat can confirm them. Requires
 * spring-jdbc on the classpath.
 */
final class PooledTransaction {

	private PooledTransaction() {
	}

	/**
	 * Gives up a lock that stays in doubt although the database answers the current
	 * transaction through a pooler. The wait is random, because the first transaction
	 * that ends lets the heartbeat through for all others.
	 */
	static void limitDoubt(SettlingLock lock) {
		CompletableFuture<Boolean> settled = lock.whenSettled();
		if (settled.isDone() || TransactionSynchronizationManager.getResourceMap()
			.values()
			.stream()
			.noneMatch((resource) -> resource instanceof ConnectionHolder holder
					&& Postgres.answersThroughPooler(holder.getConnection()))) {
			return;
		}
		try {
			settled.get(ThreadLocalRandom.current().nextLong(4_000, 10_000), TimeUnit.MILLISECONDS);
		}
		catch (TimeoutException | ExecutionException ex) {
			lock.giveUp("the heartbeats do not get through, although the database answers. Transactions probably "
					+ "occupy all connections of PgBouncer, so give the cluster a pool of its own");
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
