/**
 * Connects the application's transaction managers to the library, so that
 * {@code CurrentTransaction} and {@code ReactiveTransactions} know their transactions.
 * The entry point is {@code TransactionManagers}, which the auto-configurations for locks
 * and for the outbox import.
 * <p>
 * The code runs on the threads that create beans. A manager that accepts no listeners
 * causes a warning, and its transactions are treated like those of a manager that is not
 * a bean.
 */
@NullMarked
package io.submarine.cluster.internal.integration.transaction;

import org.jspecify.annotations.NullMarked;
