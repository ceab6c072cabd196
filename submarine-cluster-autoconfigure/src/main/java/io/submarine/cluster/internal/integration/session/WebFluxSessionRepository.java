package io.submarine.cluster.internal.integration.session;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.submarine.cluster.session.ReactiveClusterSessionRepository;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.session.Session;

/**
 * Adapts the futures of the {@link SessionStore} to Reactor.
 */
class WebFluxSessionRepository implements ReactiveClusterSessionRepository {

	private final SessionStore store;

	private final SessionSaver saver;

	WebFluxSessionRepository(SessionStore store) {
		this.store = store;
		this.saver = new SessionSaver(store);
	}

	@Override
	public Mono<Session> createSession() {
		// Generating a secure random ID can block.
		return Mono.<Session>fromSupplier(this.store::create).subscribeOn(Schedulers.boundedElastic());
	}

	@Override
	public Mono<Void> save(Session session) {
		return call(() -> this.saver.save(session)).then();
	}

	@Override
	public Mono<Session> findById(@Nullable String id) {
		return currentRequest().flatMap((request) -> call(() -> this.store.find(id))
			.flatMap((found) -> Mono.justOrEmpty(found.flatMap(this.store::open)))
			.flatMap((session) -> session.isUnusable()
					? call(() -> this.store.delete(id)).then(Mono.<ClusterSession>empty()) : Mono.just(session))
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
