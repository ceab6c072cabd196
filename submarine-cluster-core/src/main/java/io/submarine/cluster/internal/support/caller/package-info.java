/**
 * Provides information about the application thread that calls the library: whether the
 * thread may block, whether it is in a transaction, and which cluster lock it is running
 * under. See {@code CallingThread}.
 * <p>
 * Reactor and Spring's transaction support are optional dependencies and are only used if
 * they are on the class path. No method in this package blocks or throws an exception.
 */
@NullMarked
package io.submarine.cluster.internal.support.caller;

import org.jspecify.annotations.NullMarked;
