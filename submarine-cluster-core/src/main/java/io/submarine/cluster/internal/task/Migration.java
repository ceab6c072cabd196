package io.submarine.cluster.internal.task;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;

import org.slf4j.Logger;

import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.feed.PrefixReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.OldJob;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Register;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Moves the {@link OldJobs old job records} into the task store. Any number of instances
 * may do so at the same time, because the cluster moves each record only once.
 */
final class Migration {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final int BATCH = 100;

	private Migration() {
	}

	/**
	 * Moves the records of all applications.
	 * @param handlers the handlers of this instance. An unreadable record is left to an
	 * instance that has its job, because the key may not reveal the job's name
	 * @param loop the only thread that uses the handlers
	 */
	static CompletableFuture<?> run(TaskCalls calls, Set<TaskKey> handlers, Loop loop) {
		Query query = Query.newBuilder().setList(ListQuery.newBuilder().setPrefix(Keys.JOBS)).build();
		return ReplyReader.startAsync(() -> new PrefixReader(calls.client()).read("list jobs", query, calls.timeout()))
			.thenComposeAsync((reply) -> send(calls,
					reply.getList()
						.getEntriesList()
						.stream()
						.filter((entry) -> TaskKeys.isOldJob(entry.getKey()))
						.flatMap((entry) -> convert(entry, handlers).stream())
						.toList()),
					loop);
	}

	private static CompletableFuture<?> send(TaskCalls calls, List<OldJob> jobs) {
		CompletableFuture<?> sent = CompletableFuture.completedFuture(true);
		for (List<OldJob> batch : jobs.stream().gather(Gatherers.<OldJob>windowFixed(BATCH)).toList()) {
			Command.Builder command = Command.newBuilder().setRegister(Register.newBuilder().addAllMigrated(batch));
			sent = sent.thenCompose((previous) -> calls.write("migrate jobs", command));
		}
		return sent;
	}

	private static Optional<OldJob> convert(Entry entry, Set<TaskKey> handlers) {
		StoredTask content = OldJobs.parse(entry);
		if (content != null) {
			return Optional.of(OldJobs.migration(entry, content));
		}
		Optional<TaskKey> own = handlers.stream()
			.filter((handler) -> TaskKeys.isJob(handler) && OldJobs.keyOf(handler.getId()).equals(entry.getKey()))
			.findFirst();
		own.ifPresent((job) -> logger.error(
				"The stored record of job '{}' is unreadable, so the job is paused and its history "
						+ "is lost. Resume the job if it should run. The record was: {}",
				job.getId(), "%.2000s".formatted(entry.getValue().toStringUtf8())));
		return own.map((job) -> OldJobs.migration(entry, OldJobs.paused(job)));
	}

}
