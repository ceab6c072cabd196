package io.submarine.cluster.internal.task;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.OldJob;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Register;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Moves the {@link OldJobs old job records} of this application into the task store.
 * Accessed only on the worker's loop.
 */
final class Migration {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final int BATCH = 100;

	private final TaskCalls calls;

	private final Loop loop;

	private final String application;

	private final LogLimiter unreadable = new LogLimiter();

	/** The keys of the records that still exist. */
	private Set<String> remaining = Set.of();

	private boolean unfinished;

	Migration(TaskCalls calls, Loop loop, String application) {
		this.calls = calls;
		this.loop = loop;
		this.application = application;
	}

	/** Returns whether a job must wait, because its record has not moved yet. */
	boolean blocks(TaskKey handler) {
		return !this.remaining.isEmpty() && TaskKeys.isJob(handler)
				&& this.remaining.contains(OldJobs.keyOf(handler.getId()));
	}

	/** Returns whether the last pass has left records of this application behind. */
	boolean isUnfinished() {
		return this.unfinished;
	}

	/**
	 * Tries to move each record once.
	 * @param handlers the handlers of this instance, which identify unreadable records
	 */
	CompletableFuture<?> pass(Set<TaskKey> handlers) {
		return read(handlers).thenCompose((jobs) -> {
			CompletableFuture<?> sent = CompletableFuture.completedFuture(true);
			for (int i = 0; i < jobs.size(); i += BATCH) {
				Register.Builder batch = Register.newBuilder()
					.addAllMigrated(jobs.subList(i, Math.min(i + BATCH, jobs.size())));
				sent = sent.thenCompose(
						(previous) -> this.calls.write("migrate jobs", Command.newBuilder().setRegister(batch)));
			}
			return jobs.isEmpty() ? CompletableFuture.completedFuture(jobs) : sent.thenCompose((all) -> read(handlers));
		});
	}

	private CompletableFuture<List<OldJob>> read(Set<TaskKey> handlers) {
		return this.calls.oldJobs(Query.Consistency.LINEARIZABLE).thenApplyAsync((entries) -> {
			List<OldJob> own = new ArrayList<>();
			for (Entry entry : entries) {
				StoredTask content = OldJobs.parse(entry);
				String name = (content != null) ? content.getKey().getId() : nameOf(entry.getKey(), handlers);
				if (name.startsWith(this.application + "/")) {
					if (content == null && this.unreadable.onceFor(name)) {
						logger.error(
								"The stored record of job '{}' is unreadable, so the job is paused and its history "
										+ "is lost. Resume the job if it should run. The record was: {}",
								name, "%.2000s".formatted(entry.getValue().toStringUtf8()));
					}
					own.add(OldJobs.migration(entry, name, content));
				}
			}
			this.remaining = entries.stream().map(Entry::getKey).collect(Collectors.toSet());
			this.unfinished = !own.isEmpty() || handlers.stream().anyMatch(this::blocks);
			return own;
		}, this.loop);
	}

	/** The key contains the name, unless that name had to be encoded. */
	private static String nameOf(String key, Set<TaskKey> handlers) {
		return handlers.stream()
			.filter((handler) -> TaskKeys.isJob(handler) && OldJobs.keyOf(handler.getId()).equals(key))
			.map(TaskKey::getId)
			.findFirst()
			.orElse(key.substring(Keys.JOBS.length()));
	}

}
