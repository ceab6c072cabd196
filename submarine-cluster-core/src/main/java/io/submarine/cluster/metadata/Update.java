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
 * The attempts of one update. Each attempt stores the new value only if the entry is
 * unchanged since the value was computed from it. A failed attempt returns the present
 * entry, so that the next one needs no read.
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

	/** Reads the present entry. */
	ReplyReader<?, Step<T>> begin() {
		return this.metadataCalls.get(this.key, ValueCodec.BYTES, ReadOptions.of())
			.map((found) -> new Step<>(found.first().orElse(null), null));
	}

	/** Computes the new value from the present entry, and tries to store it. */
	ReplyReader<?, Step<T>> attempt(@Nullable MetadataEntry<byte[]> found) {
		if (this.tried && this.deadline - this.metadataCalls.nanoTime() <= 0) {
			throw tooLate(found);
		}
		this.tried = true;
		T present = (found != null) ? read(found, this.type) : null;
		T value = this.change.apply(present);
		if (value == null) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					this.what + " not applied: the change returned no value", null);
		}
		byte[] encoded = this.metadataCalls.codec.write(this.what, value, this.type.getType()).toByteArray();
		if (found != null && this.withoutOptions && Arrays.equals(encoded, found.value())) {
			// The entry was read during this call, so the update takes effect at that
			// moment.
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

	private ConditionFailedException tooLate(@Nullable MetadataEntry<byte[]> found) {
		return new ConditionFailedException(
				"%s not applied within %s: another writer changed the entry before each attempt".formatted(this.what,
						this.metadataCalls.timeout),
				this.key, (found != null) ? found.version() : 0,
				(found != null) ? (as) -> read(found, ParameterizedTypeReference.forType(as)) : null);
	}

	/** Either the entry stored, or the present entry for the next attempt. */
	record Step<T>(@Nullable MetadataEntry<byte[]> found, @Nullable MetadataEntry<T> stored) {

	}

}
