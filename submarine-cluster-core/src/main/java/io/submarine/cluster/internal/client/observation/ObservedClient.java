package io.submarine.cluster.internal.client.observation;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ObservedReply;
import io.submarine.cluster.internal.client.feed.PrefixReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link ClusterClient} to record a Micrometer observation for each operation
 * that the application performs. Each method except {@link #listAll} delegates to the
 * {@code ClusterClient} method of the same name. If the registry has no handlers, this
 * wrapper does not allocate any objects.
 */
public final class ObservedClient {

	private final ClusterClient client;

	private final ObservationRegistry registry;

	public ObservedClient(ClusterClient client, ObservationRegistry registry) {
		this.client = client;
		this.registry = registry;
	}

	public CompletableFuture<Reply> write(String what, Command command, Duration timeout) {
		return this.registry.isNoop() ? send(what, command, timeout)
				: writeWith(command, (complete) -> send(what, complete, timeout));
	}

	/**
	 * Observes a write that the caller sends.
	 * @param sender receives the command with the headers of the observation
	 */
	public CompletableFuture<Reply> writeWith(Command command, Function<Command, CompletableFuture<Reply>> sender) {
		if (this.registry.isNoop()) {
			return sender.apply(command);
		}
		Map<String, String> headers = new HashMap<>();
		Observation observation = command.hasPublish()
				? observations().publish(command.getPublish().getEvent(), headers)
				: command.hasTaskEdit() ? editObservation(command.getTaskEdit(), headers)
						: observations().write(operation(command), headers);
		return observe(observation, () -> sender.apply(EventHeaders.add(command, headers)), Reply::getRevision);
	}

	private CompletableFuture<Reply> send(String what, Command command, Duration timeout) {
		return command.hasPublish()
				? this.client.precedence().afterEvents(() -> this.client.write(what, command, timeout))
				: this.client.write(what, command, timeout);
	}

	/**
	 * Observes the publication of an event that is stored now and sent later, possibly by
	 * another instance. The stored event carries the trace context of the caller.
	 */
	public void store(Publish publish, Consumer<Publish> store) {
		if (this.registry.isNoop()) {
			store.accept(publish);
			return;
		}
		Map<String, String> headers = new HashMap<>();
		observations().publish(publish.getEvent(), headers)
			.highCardinalityKeyValue("revision", "0")
			.observe(() -> store
				.accept(EventHeaders.add(Command.newBuilder().setPublish(publish).build(), headers).getPublish()));
	}

	/** Observes a change of a task that is stored in the outbox and sent later. */
	public void store(TaskEdit edit, Consumer<TaskEdit> store) {
		if (this.registry.isNoop()) {
			store.accept(edit);
			return;
		}
		Map<String, String> headers = new HashMap<>();
		editObservation(edit, headers).highCardinalityKeyValue("revision", "0")
			.observe(() -> store.accept(EventHeaders.add(edit, headers)));
	}

	private ClusterObservations observations() {
		return new ClusterObservations(this.registry, this.client.cluster());
	}

	private Observation editObservation(TaskEdit edit, Map<String, String> headers) {
		if (edit.getAction() == TaskEdit.Action.START_WORKFLOW) {
			return observations().startWorkflow(edit.getEditsCount(), headers);
		}
		return TaskKeys.stores(edit) ? observations().enqueue(edit.getKey().getType(), headers)
				: observations().write("task", headers);
	}

	/**
	 * Observes the handler of a task, in the trace of the call that enqueued the task.
	 * @param harmless returns the outcome for an exception that is not a failure, and
	 * otherwise {@code null}
	 */
	public void run(StoredTask task, Runnable handler, Function<Throwable, @Nullable String> harmless) {
		if (this.registry.isNoop()) {
			handler.run();
			return;
		}
		Observation observation = observations().run(task).start();
		try (var _ = observation.openScope()) {
			handler.run();
			observation.lowCardinalityKeyValue("outcome", "SUCCESS");
		}
		catch (Throwable ex) {
			String outcome = harmless.apply(ex);
			observation.lowCardinalityKeyValue("outcome", (outcome != null) ? outcome : "ERROR");
			if (outcome == null) {
				observation.error(ex);
			}
			throw ex;
		}
		finally {
			observation.stop();
		}
	}

	private static String operation(Command command) {
		return switch (command.getOperationCase()) {
			case PUT -> "put";
			case INCREMENT -> "increment";
			case DELETE -> "delete";
			case TRANSACTION -> "commit";
			case LEASE_GRANT -> "grant";
			case LEASE_REVOKE -> "revoke";
			default -> "other";
		};
	}

	public CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable) {
		return this.registry.isNoop() ? this.client.enqueue(what, change, replaceable)
				: observe(observations().write("submit", new HashMap<>()),
						() -> this.client.enqueue(what, change, replaceable), Long::longValue);
	}

	public CompletableFuture<Reply> resubmit(RequestId request, Duration timeout) {
		return this.registry.isNoop() ? this.client.resubmit(request, timeout)
				: observe(observations().write("resubmit", new HashMap<>()),
						() -> this.client.resubmit(request, timeout), Reply::getRevision);
	}

	public CompletableFuture<QueryReply> query(String what, Query query, Duration timeout) {
		return this.registry.isNoop() ? this.client.query(what, query, timeout)
				: observe(observations().read(operation(query), query.getConsistency()),
						() -> this.client.query(what, query, timeout), QueryReply::getRevision);
	}

	private static String operation(Query query) {
		return switch (query.getQueryCase()) {
			case GET -> "get";
			case TRANSACTION -> "getAll";
			case COUNT_PREFIX -> "count";
			default -> query.getRange().getKeysOnly() ? "listKeys" : "list";
		};
	}

	/**
	 * Reads all results of a list query with a {@link PrefixReader}. One observation
	 * covers all pages, because further pages are requested on an engine thread.
	 */
	public CompletableFuture<QueryReply> listAll(String what, Query query, Duration timeout) {
		return listAll(query, () -> new PrefixReader(this.client).read(what, query, timeout));
	}

	/** Observes a read of all results of a list query that the caller performs. */
	public CompletableFuture<QueryReply> listAll(Query query, Supplier<CompletableFuture<QueryReply>> reader) {
		return this.registry.isNoop() ? reader.get()
				: observe(observations().read("list", query.getConsistency()), reader, QueryReply::getRevision);
	}

	/**
	 * Observes an asynchronous call. The observation starts first, because the tracer
	 * injects its headers at that point. The observation is stopped when a
	 * {@code ReplyReader} reads the returned future.
	 */
	private <R> CompletableFuture<R> observe(Observation observation, Supplier<CompletableFuture<R>> call,
			ToLongFunction<R> revision) {
		observation.start();
		try {
			return new ObservedReply<>(
					call.get(), (answer, failure) -> end(observation,
							(failure == null) ? revision.applyAsLong(answer) : 0, failure),
					(task) -> this.client.callbacks().execute(task));
		}
		catch (RuntimeException ex) {
			end(observation, 0, ex);
			throw ex;
		}
	}

	private static void end(Observation observation, long revision, @Nullable Throwable failure) {
		observation.highCardinalityKeyValue("revision", Long.toString(revision));
		if (failure != null) {
			observation.error(failure);
		}
		observation.stop();
	}

}
