package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.awaitility.Awaitility;

/**
 * Holds each submitted command until the test either applies it to the real state machine
 * or fails it.
 */
final class ScriptedSubmitter implements RetryQueue.Submitter {

	/**
	 * The operations of every submitted command, written as {@code key=value} for a put
	 * and {@code -key} for a deletion.
	 */
	final List<List<String>> seen = new CopyOnWriteArrayList<>();

	private final List<Held> held = new CopyOnWriteArrayList<>();

	private ClusterState state = ClusterState.empty("flock", DefaultLimits.limits());

	@Override
	public CompletableFuture<Reply> submit(String what, Command command, Duration limit) {
		Held submitted = new Held(command, new CompletableFuture<>());
		this.seen.add(describe(command));
		this.held.add(submitted);
		return submitted.reply;
	}

	/** Waits until something is submitted, and applies it. */
	void apply() {
		Held next = take();
		next.reply.complete(apply(next.command));
	}

	/** Applies what is submitted until a condition holds. */
	void applyUntil(BooleanSupplier condition) {
		Awaitility.await().until(() -> {
			if (isHolding()) {
				apply();
			}
			return condition.getAsBoolean();
		});
	}

	private synchronized Reply apply(Command command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().setTimeMillis(1).addCommands(command).build());
		this.state = applied.state();
		return applied.replies().get(0);
	}

	/** Waits for the next command, and fails it with the given exception. */
	void fail(RuntimeException failure) {
		take().reply.completeExceptionally(failure);
	}

	/** Waits until a command is pending, without completing it. */
	void awaitHeld() {
		Awaitility.await().until(() -> !this.held.isEmpty());
	}

	boolean isHolding() {
		return !this.held.isEmpty();
	}

	private Held take() {
		awaitHeld();
		return this.held.remove(0);
	}

	private static List<String> describe(Command command) {
		List<String> changes = new ArrayList<>();
		if (command.hasPut()) {
			changes.add(describe(command.getPut()));
		}
		else if (command.hasDelete()) {
			changes.add("-" + command.getDelete().getKey());
		}
		command.getTransaction()
			.getSuccessList()
			.forEach((change) -> changes
				.add(change.hasPut() ? describe(change.getPut()) : "-" + change.getDelete().getKey()));
		return changes;
	}

	private static String describe(Put put) {
		return put.getKey() + "=" + put.getValue().toStringUtf8();
	}

	static Operation put(String key, String value) {
		return Operation.newBuilder()
			.setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)))
			.build();
	}

	static Operation delete(String key) {
		return Operation.newBuilder().setDelete(Delete.newBuilder().setKey(key)).build();
	}

	private record Held(Command command, CompletableFuture<Reply> reply) {

	}

}
