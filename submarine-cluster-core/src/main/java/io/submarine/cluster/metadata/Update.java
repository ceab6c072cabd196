package io.submarine.cluster.metadata;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.metadata.WriteOptions.Life;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The state of the compare-and-swap loop for one {@code update} call. Each attempt stores
 * the new value only if the entry has not changed since the value was computed from it. A
 * failed attempt returns the current entry, so the next attempt does not need a separate
 * read.
 */
final class Update<T> {

	private final MetadataCalls metadataCalls;

	private final String key;

	private final String what;

	private final ParameterizedTypeReference<T> type;

	private final Function<@Nullable T, T> change;

	private final Life life;

	private final boolean withoutOptions;

	private final long deadline;

	private boolean tried;

	Update(MetadataCalls metadataCalls, String key, ParameterizedTypeReference<T> type, Function<@Nullable T, T> change,
			WriteOptions options) {
		this.what = MetadataCalls.what("update", key);
		MetadataCalls.checkWrite(this.what, key);
		this.metadataCalls = metadataCalls;
		this.key = key;
		this.type = type;
		this.change = change;
		this.life = (options.life != null) ? options.life : new Life(Life.Kind.KEEP, 0);
		this.withoutOptions = options.life == null;
		this.deadline = this.metadataCalls.nanoTime() + metadataCalls.timeout.toNanos();
	}

	/**
	 * Reads the current entry, which is the input for the first attempt.
	 */
	ReplyReader<?, Step<T>> begin() {
		return this.metadataCalls.get(this.key, ValueCodec.BYTES, ReadOptions.of())
			.map((found) -> new Step<>(found.first().orElse(null), null));
	}

	/**
	 * Computes the new value from the given entry ({@code null} if the key does not
	 * exist) and tries to store it with a conditional write.
	 */
	ReplyReader<?, Step<T>> attempt(@Nullable MetadataEntry<byte[]> found) {
		if (this.tried && this.deadline - this.metadataCalls.nanoTime() <= 0) {
			throw timedOut(found);
		}
		this.tried = true;
		T present = (found != null) ? read(found, this.type) : null;
		T value = this.change.apply(present);
		if (value == null) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					this.what + " was not applied because the update function returned null. To remove the entry, use "
							+ "delete instead.",
					null);
		}
		byte[] encoded = this.metadataCalls.codec.write(this.what, value, this.type.getType()).toByteArray();
		if (found != null && this.withoutOptions && Arrays.equals(encoded, found.value())) {
			// The value is unchanged, so skip the write. This is still linearizable,
			// because the entry was read during this call and the update can be
			// considered to have taken effect at that moment.
			MetadataEntry<T> unchanged = new MetadataEntry<>(this.key, value, found.createRevision(),
					found.modRevision(), found.version(), found.leaseId());
			return ReplyReader.ofRead(this.what, CompletableFuture.completedFuture(unchanged),
					(entry) -> new Step<>(null, entry));
		}
		Transaction transaction = ((found != null) ? Transaction.when(this.key).isUnchanged(found)
				: Transaction.when(this.key).isAbsent())
			.then(new Transaction.Step(Transaction.Step.Kind.PUT, this.key, encoded, this.life))
			.otherwiseGet(this.key);
		return this.metadataCalls.until(this.deadline)
			.commit(this.what, transaction)
			.map((result) -> result.succeeded() ? new Step<>(null, result.stored(0, value))
					: new Step<>(result.entry(this.key, ValueCodec.BYTES).orElse(null), null));
	}

	private <V> V read(MetadataEntry<byte[]> found, ParameterizedTypeReference<V> as) {
		return this.metadataCalls.codec.read(this.key, UnsafeByteOperations.unsafeWrap(found.value()), as);
	}

	private ConditionFailedException timedOut(@Nullable MetadataEntry<byte[]> found) {
		return new ConditionFailedException(
				("%s was not applied within %s because every attempt conflicted with a concurrent write "
						+ "to the same entry")
					.formatted(this.what, this.metadataCalls.timeout),
				this.key, (found != null) ? found.version() : 0,
				(found != null) ? (as) -> read(found, ParameterizedTypeReference.forType(as)) : null);
	}

	/**
	 * The result of the initial read or of an attempt. If the update succeeded,
	 * {@code stored} holds the committed entry. Otherwise, {@code found} holds the
	 * current entry for the next attempt, or {@code null} if the key does not exist.
	 */
	record Step<T>(@Nullable MetadataEntry<byte[]> found, @Nullable MetadataEntry<T> stored) {

	}

}
