package io.submarine.cluster.internal.integration.session;

import java.security.Key;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.session.Session;

/**
 * Accesses the attributes of sessions that are stored in the cluster. This class is
 * thread-safe and never blocks, and its updates are atomic. If the cluster fails, the
 * futures fail with a {@code SessionUnavailableException}.
 */
record ClusterStoredAttributes(SessionStore store, Services services) implements StoredAttributes {

	@Override
	public @Nullable Object read(Key key, Supplier<@Nullable Object> requestCopy) {
		return requestCopy.get();
	}

	@Override
	public CompletableFuture<Optional<Session>> update(Key key, UnaryOperator<Optional<Object>> change) {
		return update(key, change, Clock.SYSTEM.nanoTime()).exceptionally((failure) -> {
			throw this.store.translate(failure);
		});
	}

	private CompletableFuture<Optional<Session>> update(Key key, UnaryOperator<Optional<Object>> change, long start) {
		// The serializer, the index resolver and the caller's stages can all block.
		return find(key).thenComposeAsync((found) -> {
			ClusterSession session = found.flatMap(this.store::open).orElse(null);
			CompletableFuture<Optional<Session>> result = CompletableFuture
				.completedFuture(Optional.ofNullable(session));
			if (session == null) {
				return result;
			}
			Optional<Object> before = Optional.ofNullable(session.getAttribute(key.name()));
			Optional<Object> after = change.apply(before);
			if (after.equals(before)) {
				return result;
			}
			session.setAttribute(key.name(), after.orElse(null));
			return this.store.commit(session.stored(), session.changes())
				.thenComposeAsync((saved) -> saved.isPresent() ? result : retry(key, change, start),
						this.store.entries.steps());
		}, this.store.entries.steps());
	}

	private CompletableFuture<Optional<Session>> retry(Key key, UnaryOperator<Optional<Object>> change, long start) {
		Duration timeout = this.store.waitLimit();
		if (Clock.SYSTEM.nanoTime() - start > timeout.toNanos()) {
			throw new NotAppliedException(NotAppliedException.Reason.CONDITION_FAILED,
					"Saving the session attribute '%s' failed because other requests kept changing the session for %s ms."
						.formatted(key.name(), timeout.toMillis()),
					null);
		}
		return update(key, change, start);
	}

	private CompletableFuture<Optional<StoredSession>> find(Key key) {
		return this.store.findLatest(key.sessionId())
			.thenCompose((found) -> found.isPresent()
					? CompletableFuture.completedFuture(
							found.filter((stored) -> stored.record().created().toEpochMilli() == key.createdMillis()))
					: this.store.findRenamed(key.indexedName(), key.createdMillis()).thenApply(Stream::findFirst));
	}

	@Override
	public CompletableFuture<Runnable> lock(Key key, Duration wait) {
		return key.lock(this.services, wait).exceptionally((failure) -> {
			throw this.store.translate(failure);
		});
	}

}
