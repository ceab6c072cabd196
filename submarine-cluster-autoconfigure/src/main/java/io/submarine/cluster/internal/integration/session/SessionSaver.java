package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.springframework.session.Session;

/**
 * Saves the changes of a request. After a conflict, it merges them into the latest
 * version of the session. This class is thread-safe and never blocks.
 */
final class SessionSaver {

	private static final int MAX_RETRY_DELAY_NANOS = 4_000_000;

	private final RateLimitedLog renewalLog = new RateLimitedLog(Loggers.get(SessionStore.class));

	/** The IDs of the sessions whose renewal is in flight. */
	private final Set<String> renewing = ConcurrentHashMap.newKeySet();

	/** For each session ID, the last of the saves that are waiting after a conflict. */
	private final Map<String, CompletableFuture<?>> retries = new ConcurrentHashMap<>();

	private final SessionStore store;

	SessionSaver(SessionStore store) {
		this.store = store;
	}

	CompletableFuture<?> save(Session session) {
		if (!(session instanceof ClusterSession own)) {
			throw new IllegalArgumentException(
					"Cannot save a session of type %s. Obtain the session from this repository's createSession or findById method."
						.formatted(session.getClass().getName()));
		}
		return own.enqueue(() -> saveChanges(own), this.store.entries.steps());
	}

	private CompletableFuture<?> saveChanges(ClusterSession session) {
		StoredSession stored = session.stored();
		SessionChanges changes = session.changes();
		if (stored.isNew() || !changes.isEmpty() || changes.isBackdatedToExpire(this.store.clock.instant())) {
			return write(stored, changes)
				.exceptionallyCompose((failure) -> revokeIfFull(stored, changes, SessionStore.unwrap(failure)))
				.thenAccept((result) -> session.markSaved(changes, result));
		}
		// The write moves a possible login out of the quota of anonymous sessions.
		boolean firstReturn = !this.store.knowsLogins() && stored.version() == 1 && changes.after().principal() == null
				&& !changes.after().accessed().equals(changes.before().accessed());
		if ((firstReturn || changes.isRenewalDue()) && !stored.stale()) {
			session.markSaved(changes, stored);
			renew(stored, changes);
		}
		return SessionStore.DONE;
	}

	/**
	 * Deletes a revoked session if it or its quota has no room for the attribute that
	 * marks the revocation.
	 */
	private CompletableFuture<StoredSession> revokeIfFull(StoredSession stored, SessionChanges changes,
			RuntimeException failure) {
		boolean full = failure instanceof IllegalArgumentException || (failure instanceof NotAppliedException rejection
				&& rejection.reason() == NotAppliedException.Reason.STORE_FULL);
		if (!full || !changes.isRevocation()) {
			throw failure;
		}
		return this.store.delete(stored.record()).thenApply((done) -> stored);
	}

	private void renew(StoredSession stored, SessionChanges changes) {
		String id = stored.record().id();
		if (this.renewing.add(id)) {
			var _ = SessionStore.DONE.thenCompose((done) -> write(stored, changes)).whenComplete((result, failure) -> {
				this.renewing.remove(id);
				if (failure != null) {
					this.renewalLog.warn(
							"Failed to renew an HTTP session. The session can expire early unless a later request renews it. Cause: "
									+ SessionStore.unwrap(failure).getMessage());
				}
			});
		}
	}

	private CompletableFuture<StoredSession> write(StoredSession stored, SessionChanges changes) {
		long deadline = this.store.clock.nanoTime() + this.store.waitLimit().toNanos();
		return this.store.commit(stored, changes)
			.thenCompose((result) -> result.map(CompletableFuture::completedFuture)
				.orElseGet(() -> retryInTurn(stored, changes, deadline)));
	}

	/**
	 * Lets this instance's retries for one session take turns. Otherwise, all but one of
	 * them would fail again in every round.
	 */
	private CompletableFuture<StoredSession> retryInTurn(StoredSession stored, SessionChanges changes, long deadline) {
		String id = stored.record().id();
		CompletableFuture<Boolean> finished = new CompletableFuture<>();
		CompletableFuture<?> previous = this.retries.put(id, finished);
		return ((previous != null) ? previous : SessionStore.DONE)
			.thenCompose((done) -> retry(stored, changes, deadline))
			.whenComplete((result, failure) -> {
				this.retries.remove(id, finished);
				finished.complete(true);
			});
	}

	private CompletableFuture<StoredSession> retry(StoredSession stored, SessionChanges changes, long deadline) {
		// The random delay prevents the instance closest to the leader from always
		// winning.
		CompletableFuture<Boolean> delay = new CompletableFuture<>();
		this.store.entries.scheduler()
			.schedule(() -> delay.complete(true),
					Duration.ofNanos(ThreadLocalRandom.current().nextInt(MAX_RETRY_DELAY_NANOS)),
					this.store.entries.steps());
		return delay.thenCompose((done) -> {
			if (this.store.clock.nanoTime() - deadline > 0) {
				throw new NotAppliedException(NotAppliedException.Reason.CONDITION_FAILED,
						"%s failed because other requests kept changing the session for %s ms."
							.formatted(SessionStore.SAVE, this.store.waitLimit().toMillis()),
						null);
			}
			return this.store.findLatest(stored.record().id());
		}).thenCompose((current) -> {
			if (current.isPresent()) {
				return changes.belongsToEndedLogin(current.get().record())
						? CompletableFuture.completedFuture(Optional.of(stored))
						: this.store.commit(current.get(), changes);
			}
			if (changes.isLogout() || changes.isRevocation()) {
				return this.store.deleteRenamed(stored.record()).thenApply((done) -> Optional.of(stored));
			}
			// A login does not depend on the anonymous session in which it started. That
			// session may have been evicted, or replaced by a double click on the login
			// button.
			return changes.isLogin(stored.record()) ? this.store
				.commit(new StoredSession(changes.before().recreated(this.store.clock.instant()), 0, false), changes)
					: CompletableFuture.completedFuture(Optional.of(stored));
		})
			.thenCompose((result) -> result.map(CompletableFuture::completedFuture)
				.orElseGet(() -> retry(stored, changes, deadline)));
	}

}
