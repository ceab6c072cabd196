package io.submarine.cluster.internal.integration.session;

import java.util.concurrent.CompletableFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.session.SessionUnavailableException;
import org.jspecify.annotations.Nullable;

/**
 * What the repositories remember during one HTTP request. A servlet request keeps this
 * object in {@link #CURRENT}, and a WebFlux request keeps it in the Reactor context.
 */
final class SessionRequest {

	/** The attribute of a servlet request or an exchange that also holds this object. */
	static final String ATTRIBUTE = SessionRequest.class.getName();

	static final ThreadLocal<@Nullable SessionRequest> CURRENT = new ThreadLocal<>();

	/**
	 * The request's session. Spring Session loads it again after the response is
	 * committed, and Spring Security loads it again to enforce {@code maximumSessions}.
	 */
	@GuardedBy("this")
	private @Nullable ClusterSession session;

	/**
	 * The first failure of a servlet request. Further operations of the request fail
	 * immediately, because each of them would otherwise wait for its own timeout.
	 */
	@Nullable SessionUnavailableException failure;

	/**
	 * Whether a servlet request has failed to save a session, for example because an
	 * attribute is too large or cannot be serialized.
	 */
	boolean saveFailed;

	/** Remembers a loaded session, unless the request already has its own session. */
	synchronized void remember(@Nullable ClusterSession loaded) {
		if (this.session == null || !this.session.isAccessed()) {
			this.session = loaded;
		}
	}

	synchronized void forgetSession() {
		this.session = null;
	}

	/**
	 * Returns the request's own session if it has the given ID. Spring Session records an
	 * access to that session, which distinguishes it from sessions that the application
	 * has only looked up.
	 */
	synchronized @Nullable ClusterSession ownSession(@Nullable String id) {
		return (this.session != null && this.session.isAccessed() && this.session.getId().equals(id)) ? this.session
				: null;
	}

	synchronized @Nullable ClusterSession ownSession() {
		return (this.session != null) ? ownSession(this.session.getId()) : null;
	}

	/**
	 * Deletes a session. The request's own session is also deleted if it is stored under
	 * another ID, because this request or a parallel request has changed the ID.
	 */
	synchronized CompletableFuture<?> delete(SessionStore store, @Nullable String id) {
		ClusterSession own = ownSession(id);
		if (own == null) {
			return store.delete(id);
		}
		forgetSession();
		return store.delete(own.stored().record());
	}

}
