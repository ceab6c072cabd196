/**
 * Starts Submarine's interpreter processes: see
 * {@link io.submarine.cluster.internal.workbench.LockingInterpreterStarter}. It runs on
 * the caller's thread, and tries the next server when a start fails.
 */
@NullMarked
package io.submarine.cluster.internal.workbench;

import org.jspecify.annotations.NullMarked;
