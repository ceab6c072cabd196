/**
 * Provides information about the application thread that calls the library: whether the
 * thread may block, whether it is in a transaction, and which cluster lock it is running
 * under. See {@code CallingThread}, {@code CurrentTransaction} and
 * {@code ReactiveTransactions}.
 * <p>
 * Reactor and Spring's transaction support are optional dependencies and are only used if
 * they are on the class path. A {@code Frame} passes on the failures of its checks before
 * a commit, logs later failures, and waits briefly for the release of locks. Nothing else
 * in this package blocks or throws an exception.
 */
@NullMarked
package io.submarine.cluster.internal.support.caller;

import org.jspecify.annotations.NullMarked;
