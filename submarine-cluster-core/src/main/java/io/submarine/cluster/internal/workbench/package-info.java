/**
 * Implements the startup of Submarine's interpreter processes. Start reading at
 * {@link io.submarine.cluster.internal.workbench.LockingInterpreterStarter}. All work
 * runs on the caller's thread. If a process fails to start on one server, the starter
 * tries the next server, and throws an exception when no server is left.
 */
@NullMarked
package io.submarine.cluster.internal.workbench;

import org.jspecify.annotations.NullMarked;
