package io.submarine.cluster.bridge.session;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.Session;

/**
 * A Spring Session repository that stores the sessions of a WebFlux application in the
 * cluster. It is auto-configured if {@code spring-boot-session} is on the class path and
 * the application has neither another {@link ReactiveSessionRepository} nor its own
 * {@code WebSessionManager}.
 * <p>
 * Each method has the guarantees of its counterpart in {@link ClusterSessionRepository},
 * and signals the same exceptions as errors. Every call of {@link #findById} returns a
 * separate copy of the session.
 * <p>
 * This class is thread-safe and never blocks. An operation starts on subscription, and
 * continues if the subscription is cancelled. Results are emitted on Reactor's bounded
 * elastic scheduler, because deserialization can load classes.
 */
public final class ReactiveClusterSessionRepository
		implements ReactiveSessionRepository<Session>, ReactiveFindByIndexNameSessionRepository<Session> {

	private final SessionStore store;

	ReactiveClusterSessionRepository(SessionStore store) {
		this.store = store;
	}

	@Override
	public Mono<Session> createSession() {
		// Generating a secure random ID can block.
		return Mono.<Session>fromSupplier(this.store::create).subscribeOn(Schedulers.boundedElastic());
	}

	@Override
	public Mono<Void> save(Session session) {
		return call(() -> this.store.save(session)).then();
	}

	@Override
	public Mono<Session> findById(@Nullable String id) {
		return currentRequest().flatMap((request) -> call(() -> this.store.find(id))
			.flatMap((found) -> Mono.justOrEmpty(found.flatMap(this.store::open)))
			.doOnNext(request::remember));
	}

	@Override
	public Mono<Void> deleteById(@Nullable String id) {
		return currentRequest().flatMap((request) -> call(() -> request.delete(this.store, id))).then();
	}

	@Override
	public Mono<Map<String, Session>> findByIndexNameAndIndexValue(@Nullable String indexName,
			@Nullable String indexValue) {
		return call(() -> this.store.findByIndex(indexName, indexValue)).map(this.store::openAll);
	}

	/** Emits the state of the current HTTP request, or a new state outside a request. */
	private static Mono<SessionRequest> currentRequest() {
		return Mono.deferContextual((context) -> Mono
			.just(context.<SessionRequest>getOrEmpty(SessionRequest.class).orElseGet(SessionRequest::new)));
	}

	private <T> Mono<T> call(Supplier<CompletableFuture<T>> operation) {
		return Mono.fromFuture(operation, true)
			.publishOn(Schedulers.boundedElastic())
			.onErrorMap(this.store::translate);
	}

}
