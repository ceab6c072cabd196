package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;

/**
 * The code that runs the tasks of one type, or one job, with its settings.
 *
 * @param registration what the cluster needs to know about the handler. Its
 * {@code not_before_millis} is the initial delay
 * @param concurrency the number of runs that the handler's queue may have on this
 * instance
 * @param timeout the longest duration of a run, or null for no limit
 * @param dispatcher arranges for {@link Run#execute} to be called. It has a thread of its
 * own, and may block
 */
public record Handler(Registration registration, int concurrency, @Nullable Duration timeout,
		Consumer<Run> dispatcher) {

	TaskKey key() {
		return this.registration.getKey();
	}

	String queue() {
		return TaskKeys.isJob(key()) ? this.registration.getQueue() : key().getType();
	}

}
