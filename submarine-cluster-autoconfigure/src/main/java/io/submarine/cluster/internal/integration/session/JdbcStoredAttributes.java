package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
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
 * <p>
 * These sessions must remain usable without the cluster. If the lock is unavailable, the
 * caller therefore continues without it, as Spring Security does by default.
 */
final class JdbcStoredAttributes implements StoredAttributes {

	/** Beans are looked up late, so that they cannot form a circular dependency. */
	private final BeanFactory beans;

	private final SaveMode saveMode;

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(JdbcStoredAttributes.class));

	JdbcStoredAttributes(BeanFactory beans, SaveMode saveMode) {
		this.beans = beans;
		this.saveMode = saveMode;
	}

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
		Cluster cluster = this.beans.getBean(Cluster.class);
		Optional<Services> services = ClusterParts.findServices(cluster,
				this.beans.getBeanProvider(ClusterInstance.class));
		if (services.isEmpty()) {
			return CompletableFuture.completedFuture(withoutLock("The Cluster bean has been replaced."));
		}
		ClusterStatus status = cluster.view().status();
		if (status != ClusterStatus.AVAILABLE) {
			return CompletableFuture.completedFuture(withoutLock("The status of the cluster is " + status + "."));
		}
		return key.lock(services.get(), wait)
			.exceptionally((failure) -> withoutLock(
					String.valueOf((failure instanceof CompletionException) ? failure.getCause() : failure)));
	}

	private Runnable withoutLock(String cause) {
		this.log.warn("Cannot acquire the cluster lock for refreshing OAuth2 tokens, so the refresh continues without "
				+ "it. If parallel requests use the same refresh token, the provider may reject one of them. Cause: "
				+ cause);
		return () -> {
		};
	}

}
