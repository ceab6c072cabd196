package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;

/**
 * Sends the commands and queries about tasks. No method blocks.
 *
 * @param client the cluster client
 * @param timeout the timeout for each request
 */
record TaskCalls(ClusterClient client, Duration timeout) {

	static final Duration RETRY = Duration.ofSeconds(1);

	CompletableFuture<Reply> write(String what, Command.Builder command) {
		return ReplyReader
			.startAsync(() -> this.client.write(what, command.setReservedKeys(true).build(), this.timeout));
	}

	CompletableFuture<TaskReply> query(String what, TaskQuery.Builder query, Query.Consistency consistency) {
		Query request = Query.newBuilder().setConsistency(consistency).setTasks(query).build();
		return ReplyReader.startAsync(() -> this.client.query(what, request, this.timeout))
			.thenApply(QueryReply::getTasks);
	}

	CompletableFuture<TaskReply> query(String what, TaskQuery.Builder query) {
		return query(what, query, Query.Consistency.LINEARIZABLE);
	}

	/**
	 * Reads the selected tasks page by page, up to the selection's limit if it has one.
	 */
	CompletableFuture<List<TaskView>> select(TaskSelection selection, Query.Consistency consistency) {
		return select(selection, consistency, new ArrayList<>());
	}

	private CompletableFuture<List<TaskView>> select(TaskSelection selection, Query.Consistency consistency,
			List<TaskView> found) {
		return query("list tasks", TaskQuery.newBuilder().setSelection(selection), consistency)
			.thenComposeAsync((page) -> {
				found.addAll(page.getTasksList());
				if (!page.getMore() || (selection.getLimit() > 0 && page.getTasksCount() == selection.getLimit())) {
					return CompletableFuture.completedFuture(found);
				}
				return select(selection.toBuilder()
					.setCursor(page.getCursor())
					.setLimit(Math.max(0, selection.getLimit() - page.getTasksCount()))
					.build(), consistency, found);
			}, this.client.ownTasks());
	}

	/**
	 * Waits for a read, after waiting for the cluster during the application's startup.
	 */
	<T> T await(String what, Supplier<CompletableFuture<T>> read) {
		this.client.startIfNew();
		this.client.startupWait().await(false);
		return ReplyReader.ofRead(what, read.get(), Function.<T>identity()).await();
	}

	long nanoTime() {
		return this.client.scheduler().clock().nanoTime();
	}

}
