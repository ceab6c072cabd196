package io.submarine.cluster.internal.integration.session;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.session.SessionUnavailableException;
import org.jspecify.annotations.Nullable;

import org.springframework.session.FlushMode;
import org.springframework.session.Session;

/**
 * Adapts the asynchronous {@link SessionStore} to the blocking calls of a servlet
 * application.
 */
class ServletSessionRepository implements ClusterSessionRepository {

	private final SessionStore store;

	private final SessionSaver saver;

	ServletSessionRepository(SessionStore store) {
		this.store = store;
		this.saver = new SessionSaver(store);
	}

	@Override
	public Session createSession() {
		return adopt(this.store.create());
	}

	@Override
	public void save(Session session) {
		try {
			await(() -> this.saver.save(session));
		}
		catch (RuntimeException ex) {
			SessionRequest request = SessionRequest.CURRENT.get();
			if (request != null) {
				request.saveFailed = true;
			}
			throw ex;
		}
	}

	@Override
	public @Nullable Session findById(@Nullable String id) {
		SessionRequest request = SessionRequest.CURRENT.get();
		ClusterSession own = (request != null) ? request.ownSession(id) : null;
		if (own != null) {
			return own;
		}
		ClusterSession session = await(() -> this.store.find(id)).flatMap(this.store::open)
			.map(this::adopt)
			.orElse(null);
		if (session != null && session.isUnusable()) {
			await(() -> this.store.delete(id));
			session = null;
		}
		if (request != null) {
			request.remember(session);
		}
		return session;
	}

	@Override
	public void deleteById(@Nullable String id) {
		SessionRequest request = SessionRequest.CURRENT.get();
		await(() -> ((request != null) ? request : new SessionRequest()).delete(this.store, id));
	}

	@Override
	public Map<String, Session> findByIndexNameAndIndexValue(@Nullable String indexName, @Nullable String indexValue) {
		Map<String, Session> sessions = this.store.openAll(await(() -> this.store.findByIndex(indexName, indexValue)));
		sessions.values().forEach((session) -> adopt((ClusterSession) session));
		return sessions;
	}

	private ClusterSession adopt(ClusterSession session) {
		session.markAsServletSession();
		if (this.store.options().flushMode() == FlushMode.IMMEDIATE) {
			session.afterEachChange(() -> save(session));
		}
		return session;
	}

	private <T> T await(Supplier<CompletableFuture<T>> operation) {
		SessionRequest request = SessionRequest.CURRENT.get();
		if (request != null && request.failure != null) {
			throw request.failure;
		}
		try {
			return operation.get().join();
		}
		catch (CompletionException | ClusterException ex) {
			RuntimeException failure = this.store.translate(ex);
			if (request != null && failure instanceof SessionUnavailableException unavailable) {
				request.failure = unavailable;
			}
			throw failure;
		}
	}

}
