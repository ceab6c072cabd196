package io.submarine.cluster.internal.job;

import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * What the application says of a job.
 *
 * @param name the same on all instances, and from start to start
 * @param schedule when it is due
 * @param clock the wall clock that the schedule refers to
 * @param dispatcher has the attempt {@linkplain Attempt#run run} on a thread of the
 * application; does not block, and throws if there will be no such thread
 */
public record Job(String name, Schedule schedule, InstantSource clock, Consumer<Attempt> dispatcher) {
}
