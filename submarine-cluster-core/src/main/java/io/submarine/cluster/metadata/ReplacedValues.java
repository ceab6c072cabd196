package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.metadata.Transaction.KeyCondition;
import io.submarine.cluster.metadata.Transaction.Step;
import io.submarine.cluster.metadata.WriteOptions.Condition;

import org.springframework.core.ResolvableType;

/**
 * The stored values that a transaction replaces by compare-and-swap. The caller has
 * derived its new values from them, so the properties that its classes do not know must
 * survive. A server normally finds the values in its own memory, and a client reads them.
 */
final class ReplacedValues {

	private final MetadataCalls calls;

	private final String what;

	private final List<Replaced> replaced = new ArrayList<>();

	ReplacedValues(MetadataCalls calls, String what, Transaction transaction) {
		this.calls = calls;
		this.what = what;
		for (int i = 0; i < transaction.thenSteps.size(); i++) {
			Step step = transaction.thenSteps.get(i);
			AddedValue added = step.added();
			ResolvableType type = (added != null && added.json() != null) ? added.type()
					: (step.kind() == Step.Kind.PUT) ? AddedValue.typeWithProperties(step.value()) : null;
			for (KeyCondition condition : transaction.conditions) {
				if (type != null && condition.key().equals(step.key()) && condition.expected().number() != 0) {
					this.replaced.add(new Replaced(i, type.getType(), condition.expected(), read(condition)));
					break;
				}
			}
		}
	}

	private CompletableFuture<Entry> read(KeyCondition condition) {
		// A version, unlike a revision, can also belong to a deleted entry that a lagging
		// server still has.
		LocalServer server = this.calls.client.localServer();
		Entry local = (server != null && condition.expected().subject() == Condition.Subject.REVISION)
				? server.localGet(condition.key()) : null;
		if (local != null && condition.expected().holds(local)) {
			return CompletableFuture.completedFuture(local);
		}
		return this.calls.client.query("Reading the current value",
				ReadOptions.of().query().setGet(Get.newBuilder().setKey(condition.key())).build(), this.calls.timeout)
			.thenApply((reply) -> reply.getGet().getEntry());
	}

	/** Returns a future that completes normally once every read has ended. */
	CompletableFuture<Boolean> whenRead() {
		return CompletableFuture.allOf(this.replaced.stream().map(Replaced::entry).toArray(CompletableFuture<?>[]::new))
			.handle((none, failure) -> true);
	}

	/**
	 * Builds the command, with the unknown properties added to its values.
	 * @throws NotAppliedException if a stored value could not be read or merged
	 */
	io.submarine.cluster.internal.protocol.Transaction mergeInto(
			io.submarine.cluster.internal.protocol.Transaction.Builder command) {
		for (Replaced one : this.replaced) {
			Entry stored = join(one.entry());
			if (one.condition().holds(stored)) {
				Put.Builder put = command.getSuccessBuilder(one.step()).getPutBuilder();
				put.setValue(this.calls.codec.keepUnknown(this.what, stored.getValue(), put.getValue(), one.type()));
			}
		}
		return command.build();
	}

	private Entry join(CompletableFuture<Entry> read) {
		try {
			return read.join();
		}
		catch (RuntimeException ex) {
			Throwable cause = Callbacks.unwrap(ex);
			throw new NotAppliedException(this.calls.client.isStopped() ? Reason.SERVER_UNAVAILABLE : Reason.NO_QUORUM,
					"%s was not applied. %s".formatted(this.what, cause.getMessage()), cause);
		}
	}

	private record Replaced(int step, Type type, Condition condition, CompletableFuture<Entry> entry) {

	}

}
