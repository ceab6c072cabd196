package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import org.slf4j.Logger;
import org.slf4j.event.Level;

import io.submarine.cluster.internal.protocol.Postponement;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.TaskResultOrBuilder;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Logs the failures of tasks, so that an outage cannot fill the disk. In each minute, a
 * type and an exception class get one stack trace, ten final failures and one summary.
 * Thread-safe.
 */
final class FailureLog {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final Duration WINDOW = Duration.ofMinutes(1);

	private static final int MAX_NAMED = 10;

	private final Map<Subject, Counts> windows = new ConcurrentHashMap<>();

	private final LogLimiter fullMemory = new LogLimiter();

	private final Loop loop;

	FailureLog(Loop loop) {
		this.loop = loop;
	}

	/** Logs an attempt that has failed or was handed back. */
	void attempt(StoredTask task, TaskResultOrBuilder result, Throwable failure) {
		String name = TaskKeys.describe(task.getKey());
		if (window(task, result).attempts.incrementAndGet() > 1) {
			logger.debug("The run of {} has ended with {}", name, result.getFailure());
		}
		else if (result.getKind() == TaskResult.Kind.UNREADABLE) {
			logger.warn("This instance cannot read the data of {} whole, and leaves the task to other instances. "
					+ "That is normal during a rolling update. Cause: {}", name, failure.getMessage());
		}
		else {
			logger.warn("Attempt {} of {} has failed. For a minute, equal failures of this type are only counted.",
					task.getRuns(0).getAttempt(), name, failure);
		}
	}

	/** Logs the verdict on a run. */
	void verdict(StoredTask task, TaskResultOrBuilder result) {
		if (result.getPostponement() == Postponement.FOR_MEMORY
				&& this.fullMemory.atMostEvery(WINDOW, this.loop.clock().nanoTime())) {
			logger.warn("The {} will run again later, because the memory for tasks has no room for its result or its "
					+ "follow-up. If that persists, cancel some tasks, or increase submarine.cluster.tasks.max-size.",
					TaskKeys.describe(task.getKey()));
		}
		else if (result.getKind() == TaskResult.Kind.POSTPONED) {
			logger.debug("Postponing {} by {} ms ({})", TaskKeys.describe(task.getKey()), result.getDelayMillis(),
					result.getPostponement());
		}
		else if (result.getKind() == TaskResult.Kind.FAILED && result.getLast()
				&& window(task, result).finals.incrementAndGet() <= MAX_NAMED) {
			logger.error("The {} has failed finally, and {}. Cause: {}: {}", TaskKeys.describe(task.getKey()),
					task.hasRecurrence() ? "continues with its next scheduled run"
							: "is kept unless it is replaced, retried or canceled",
					result.getFailure(), result.getMessage());
		}
	}

	private Counts window(StoredTask task, TaskResultOrBuilder result) {
		return this.windows.computeIfAbsent(new Subject(task.getKey().getType(), result.getFailure()), (subject) -> {
			this.loop.schedule(() -> summarize(subject, Objects.requireNonNull(this.windows.remove(subject))), WINDOW);
			return new Counts(new AtomicLong(), new AtomicLong());
		});
	}

	private static void summarize(Subject subject, Counts counts) {
		long finals = counts.finals().get();
		if (counts.attempts().get() > 1 || finals > MAX_NAMED) {
			logger.atLevel((finals > MAX_NAMED) ? Level.ERROR : Level.WARN)
				.log("In the last minute, {} runs of the type '{}' have ended with {} on this instance, and {} tasks "
						+ "have failed finally", Math.max(counts.attempts().get(), finals), subject.type(),
						subject.failure(), finals);
		}
	}

	private record Subject(String type, String failure) {
	}

	private record Counts(AtomicLong attempts, AtomicLong finals) {
	}

}
