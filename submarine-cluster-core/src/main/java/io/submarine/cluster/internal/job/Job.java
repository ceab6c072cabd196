package io.submarine.cluster.internal.job;

import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * The definition of a job, as supplied by the application.
 *
 * @param name the job's name, which must be the same on all instances and across restarts
 * @param schedule determines when the job is due
 * @param clock the wall clock against which the schedule is evaluated
 * @param dispatcher arranges for {@link Attempt#run} to be called on an application
 * thread. The dispatcher must not block, and is called repeatedly with the same attempt
 * until that happens.
 * @param maxAttempts how often one run may start if it is interrupted
 */
public record Job(String name, Schedule schedule, InstantSource clock, Consumer<Attempt> dispatcher, int maxAttempts) {

}
