/**
 * The programs that start the processes of a benchmark, request measurements and report
 * them. Start at {@link io.submarine.cluster.benchmark.run.Features}. One thread, and one
 * for the output of each process; if a process does not answer, the run fails and names
 * its log. All processes end with the run.
 */
package io.submarine.cluster.benchmark.run;
