package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.session.Session;

/**
 * Accesses a session attribute directly in the cluster, bypassing the request's copy of
 * the session. This class is public only for the library's integration with Spring
 * Security, and is not part of the API.
 * <p>
 * This class is thread-safe and never blocks. If the cluster fails, the futures fail with
 * a {@code SessionUnavailableException}.
 */
public final class StoredAttributes {

	/** The prefix of the attributes that hold OAuth2 tokens. */
	public static final String TOKENS = "submarine.authorizedClient.";

	private final SessionStore store;

	private final TransientEntries entries;

	private final TicketLocks locks;

	StoredAttributes(SessionStore store, Services services) {
		this.store = store;
		this.entries = services.transientEntries();
		this.locks = services.locks();
	}

	/**
	 * Atomically reads an attribute and replaces its value.
	 * @param key the attribute
	 * @param change returns the new value, or its argument if nothing is to be written.
	 * It is called again after a conflict
	 * @return a copy of the session after the change, or an empty result if the cluster
	 * does not contain the session
	 */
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
			return this.store.saveIfLatest(session)
				.thenComposeAsync((saved) -> saved ? result : retry(key, change, start),
						this.entries.sessionCallbacks());
		}, this.entries.sessionCallbacks());
	}

	private CompletableFuture<Optional<Session>> retry(Key key, UnaryOperator<Optional<Object>> change, long start) {
		Duration timeout = this.entries.operationTimeout();
		if (Clock.SYSTEM.nanoTime() - start > timeout.toNanos()) {
			throw new NotAppliedException(NotAppliedException.Reason.CONDITION_FAILED,
					"Saving the session attribute '%s' failed because other requests kept changing the session for %s ms (submarine.cluster.operation-timeout)."
						.formatted(key.name(), timeout.toMillis()),
					null);
		}
		return update(key, change, start);
	}

	private CompletableFuture<Optional<StoredSession>> find(Key key) {
		return this.store.findLatest(key.sessionId())
			.thenCompose((found) -> found.isPresent() ? CompletableFuture.completedFuture(List.of(found.get()))
					: this.store.findByIndex(SessionChanges.PRINCIPAL_INDEXES.get(0), key.indexedName()))
			.thenApply((candidates) -> candidates.stream()
				.filter((stored) -> stored.record().created().toEpochMilli() == key.createdMillis())
				.findFirst());
	}

	/**
	 * Acquires a cluster lock for an attribute. The lock is not bound to the calling
	 * thread, so it does not affect the application's transactions.
	 * @param key the attribute
	 * @param wait the maximum time to wait for other holders
	 * @return the action that releases the lock, which the caller must run
	 */
	public CompletableFuture<Runnable> lock(Key key, Duration wait) {
		CompletableFuture<Runnable> acquired = new CompletableFuture<>();
		String name = key.name() + "/" + TransientEntries.hash(key.createdMillis() + "/" + key.user());
		var unused = this.locks.withLock(name, wait, this.entries.steps(), (lock) -> {
			CompletableFuture<Boolean> released = new CompletableFuture<>();
			acquired.complete(() -> released.complete(true));
			return released;
		}).exceptionally((failure) -> acquired.completeExceptionally(this.store.translate(failure)));
		return acquired;
	}

	/**
	 * Identifies an attribute. The user and the creation time still identify the session
	 * after a parallel request has changed its ID.
	 *
	 * @param sessionId the ID of the session
	 * @param user the name of the session's user
	 * @param indexedName the name under which a search finds the session
	 * @param createdMillis the creation time of the session
	 * @param name the name of the attribute
	 */
	public record Key(String sessionId, String user, String indexedName, long createdMillis, String name) {

		/**
		 * Adopts the indexed name of a request's session, which differs from the user's
		 * name if the application has its own index resolver.
		 * @param attributes looks up an attribute of the request
		 * @return the key to use for that request
		 */
		public Key inRequest(Function<String, @Nullable Object> attributes) {
			ClusterSession own = (attributes.apply(SessionRequest.ATTRIBUTE) instanceof SessionRequest request)
					? request.ownSession(this.sessionId) : null;
			String indexed = (own != null) ? own.stored().record().principal() : null;
			return (indexed != null) ? new Key(this.sessionId, this.user, indexed, this.createdMillis, this.name)
					: this;
		}

		/** Omits the session ID, because it is confidential. */
		@Override
		public String toString() {
			return this.name + "/" + this.user + "/" + this.createdMillis;
		}

	}

}
