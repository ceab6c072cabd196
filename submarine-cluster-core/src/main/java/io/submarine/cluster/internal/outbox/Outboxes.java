package io.submarine.cluster.internal.outbox;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * The outboxes of one cluster, of which each transaction manager has at most one.
 * Thread-safe.
 */
public final class Outboxes {

	private static final Duration SWEEP_TIMEOUT = Duration.ofSeconds(1);

	private final Outbox.Context context;

	private final List<Registered> all = new CopyOnWriteArrayList<>();

	/** The former manager of a scoped bean may have lost its database. */
	private final Map<String, Outbox> newestByName = new ConcurrentHashMap<>();

	private volatile BiFunction<String, Command, CompletableFuture<Reply>> writer;

	public Outboxes(ClusterClient client, Duration timeout) {
		this.writer = (what, command) -> client.write(what, command, timeout);
		this.context = new Outbox.Context(client, timeout, (what, command) -> this.writer.apply(what, command));
	}

	/**
	 * Adds the outbox of a transaction manager.
	 * @param name identifies the rows, and must be the same on all instances
	 * @param manager the unproxied transaction manager
	 */
	public Outbox add(String name, Object manager, OutboxTable table) {
		Outbox outbox = new Outbox(this.context, name, table);
		this.newestByName.put(name, outbox);
		this.all.add(new Registered(outbox, manager, table));
		this.context.client().precedence().relayTasksWith(this::barrier);
		return outbox;
	}

	/** Returns whether the last step of a relay has failed. */
	public boolean isFailing() {
		return this.newestByName.values().stream().anyMatch(Outbox::isFailing);
	}

	/** Creates an outbox for the events of transactions that have no table. */
	public EventsInMemory inMemory() {
		return new EventsInMemory(this.context);
	}

	/** Lets the commands of the relays pass the worker, which can start their tasks. */
	public void writeWith(BiFunction<String, Command, CompletableFuture<Reply>> writer) {
		this.writer = writer;
	}

	/**
	 * Returns the rows of the calling thread's transaction, or {@code null} unless it is
	 * in a writable transaction that has an outbox.
	 */
	public @Nullable TransactionRows current() {
		Frame frame = CurrentTransaction.frame();
		if (frame != null && !frame.isReadOnly()) {
			for (Registered each : this.all) {
				if (each.manager().equals(frame.manager())) {
					TransactionRows rows = frame.join(each.outbox(),
							() -> new TransactionRows(each.outbox(), each.table()));
					return rows.accepted ? rows : null;
				}
			}
		}
		return null;
	}

	private CompletableFuture<?> barrier(List<TaskEdit> edits) {
		return CompletableFuture.allOf(this.newestByName.values()
			.stream()
			.flatMap((outbox) -> edits.stream().map(outbox::barrier))
			.toArray(CompletableFuture<?>[]::new));
	}

	/**
	 * Waits up to a second until the committed tasks of some types have been sent.
	 * @param types the types, or none for all rows
	 */
	public void awaitSweep(String... types) {
		CompletableFuture<?> swept = CompletableFuture.allOf(this.newestByName.values()
			.stream()
			.flatMap((outbox) -> (types.length > 0) ? Stream.of(types).map(outbox::sweep)
					: Stream.of(outbox.sweep(null)))
			.toArray(CompletableFuture<?>[]::new));
		Callbacks.await(swept, SWEEP_TIMEOUT, (incomplete) -> {
		});
	}

	private record Registered(Outbox outbox, Object manager, OutboxTable table) {

	}

}
