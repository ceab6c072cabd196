package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.store.TransientEntries;
import org.jspecify.annotations.Nullable;

import org.springframework.session.Session;

/**
 * Accesses a session attribute directly in the session store, bypassing the request's
 * copy of the session. This interface is public only for the library's integration with
 * Spring Security, and is not part of the API. Implementations are thread-safe, and block
 * only in servlet applications.
 */
public interface StoredAttributes {

	/** The prefix of the attributes that hold OAuth2 tokens. */
	String TOKENS = "submarine.authorizedClient.";

	/** The name of the bean for Spring Session JDBC. */
	String JDBC_BEAN = "submarine.storedJdbcSessionAttributes";

	/**
	 * Reads an attribute in such a way that the request does not save it again.
	 * @param key the attribute
	 * @param requestCopy reads the attribute from the request's copy of the session
	 * @return the value, or {@code null} if there is none
	 */
	@Nullable Object read(Key key, Supplier<@Nullable Object> requestCopy);

	/**
	 * Reads an attribute and replaces its value.
	 * @param key the attribute
	 * @param change returns the new value, or its argument if nothing is to be written.
	 * It is called again after a conflict
	 * @return a copy of the session after the change, or an empty result if the store
	 * does not contain the session
	 */
	CompletableFuture<Optional<Session>> update(Key key, UnaryOperator<Optional<Object>> change);

	/**
	 * Acquires a cluster lock for an attribute. The lock is not bound to the calling
	 * thread, so it does not affect the application's transactions.
	 * @param key the attribute
	 * @param wait the maximum time to wait for other holders
	 * @return the action that releases the lock, which the caller must run
	 */
	CompletableFuture<Runnable> lock(Key key, Duration wait);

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
	record Key(String sessionId, String user, String indexedName, long createdMillis, String name) {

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

		/**
		 * Acquires the attribute's cluster lock, and returns the action that releases it.
		 */
		CompletableFuture<Runnable> lock(Services services, Duration wait) {
			CompletableFuture<Runnable> acquired = new CompletableFuture<>();
			String lockName = this.name + "/" + TransientEntries.hash(this.createdMillis + "/" + this.user);
			var _ = services.locks().withLock(lockName, wait, services.transientEntries().steps(), (lock) -> {
				CompletableFuture<Boolean> released = new CompletableFuture<>();
				acquired.complete(() -> released.complete(true));
				return released;
			}).exceptionally(acquired::completeExceptionally);
			return acquired;
		}

		/** Omits the session ID, because it is confidential. */
		@Override
		public String toString() {
			return this.name + "/" + this.user + "/" + this.createdMillis;
		}

	}

}
