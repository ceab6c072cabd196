/**
 * Runs clusters of real processes on this machine, which tests can kill, pause and
 * restart. The entry point is the JUnit extension
 * {@link io.submarine.cluster.integration.processes.ClusterProcesses}. This package only
 * kills processes that it started, and kills all of them when this JVM exits, at the
 * latest. If a test fails, the process logs are kept under {@code target/faults}.
 */
@NullMarked
package io.submarine.cluster.integration.processes;

import org.jspecify.annotations.NullMarked;
