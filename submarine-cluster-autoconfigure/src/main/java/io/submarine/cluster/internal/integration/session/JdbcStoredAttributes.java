package io.submarine.cluster.internal.integration.session;

import java.security.Key;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.session.SessionUnavailableException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;

/**
 * Accesses the attributes of sessions that Spring Session JDBC stores. The methods run
 * their SQL on the calling thread.
 * <p>
 * An update is not atomic. Refreshes of tokens exclude each other with the lock, and an
 * update cannot restore an attribute or a session that has just been removed, because its
 * SQL then matches no row.
 *
 * @param beans beans are looked up late, so that they cannot form a circular dependency
 */
record JdbcStoredAttributes(BeanFactory beans, SaveMode saveMode) implements StoredAttributes {

	@Override
	public @Nullable Object read(Key key, Supplier<@Nullable Object> requestCopy) {
		// In this mode, a request saves every attribute that it has read from its copy.
		Optional<? extends Session> stored = (this.saveMode == SaveMode.ON_GET_ATTRIBUTE) ? find(repository(), key)
				: Optional.empty();
		return stored.isPresent() ? stored.get().getAttribute(key.name()) : requestCopy.get();
	}

	@Override
	public CompletableFuture<Optional<Session>> update(Key key, UnaryOperator<Optional<Object>> change) {
		return CompletableFuture.completedFuture(update(repository(), key, change));
	}

	private static <S extends Session> Optional<Session> update(FindByIndexNameSessionRepository<S> repository, Key key,
			UnaryOperator<Optional<Object>> change) {
		return find(repository, key).map((session) -> {
			Optional<Object> before = Optional.ofNullable(session.getAttribute(key.name()));
			Optional<Object> after = change.apply(before);
			if (!after.equals(before)) {
				after.ifPresentOrElse((value) -> session.setAttribute(key.name(), value),
						() -> session.removeAttribute(key.name()));
				repository.save(session);
			}
			return session;
		});
	}

	private static <S extends Session> Optional<S> find(FindByIndexNameSessionRepository<S> repository, Key key) {
		return Optional.ofNullable(repository.findById(key.sessionId()))
			.or(() -> repository.findByPrincipalName(key.indexedName())
				.values()
				.stream()
				.filter((session) -> session.getCreationTime().toEpochMilli() == key.createdMillis())
				.findFirst());
	}

	private FindByIndexNameSessionRepository<?> repository() {
		return this.beans.getBean(JdbcIndexedSessionRepository.class);
	}

	@Override
	public CompletableFuture<Runnable> lock(Key key, Duration wait) {
		// A test can replace the Cluster bean with a mock, which has no locks.
		return ClusterParts
			.findServices(this.beans.getBean(Cluster.class), this.beans.getBeanProvider(ClusterInstance.class))
			.map((services) -> key.lock(services, wait).exceptionally((failure) -> {
				Throwable cause = Callbacks.unwrap(failure);
				throw (cause instanceof ClusterException outage)
						? new SessionUnavailableException(UnavailableResponse.TEXT, outage)
						: new CompletionException(cause);
			}))
			.orElseGet(() -> CompletableFuture.completedFuture(() -> {
			}));
	}

}
