package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.session.SessionUnavailableException;
import io.submarine.cluster.topic.TopicListener;
import io.submarine.cluster.topic.TopicSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.util.Assert;

/**
 * Finds, commits and deletes sessions, and publishes their events. {@link SessionLayout}
 * defines the entries, and {@link SessionSaver} resolves conflicts between requests.
 * <p>
 * This class is thread-safe and never blocks. Its futures can complete on engine threads,
 * which must not run application code. Attributes are therefore deserialized only when
 * the caller accesses them.
 */
final class SessionStore {

	private static final Logger logger = Loggers.get(SessionStore.class);

	private static final String READ = "Reading an HTTP session";

	static final String SAVE = "Saving an HTTP session";

	/**
	 * The number of requests that one search by user has in flight, so that a user with
	 * thousands of sessions cannot exhaust the reads of this instance.
	 */
	private static final int SEARCH_BATCH = 32;

	/** The number of revoked sessions that are kept for each user. */
	private static final int MAX_REVOKED = 10;

	static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

	private final RateLimitedLog failureLog = new RateLimitedLog(logger);

	private final RateLimitedLog formatLog = new RateLimitedLog(logger);

	private final LongAdder unreadable = new LongAdder();

	private final LongAdder failures = new LongAdder();

	final TransientEntries entries;

	private final OutageWait wait;

	private final Topics topics;

	private final Settings settings;

	volatile Duration defaultTimeout;

	final Clock clock;

	private final SessionLayout layout;

	SessionStore(TransientEntries entries, Topics topics, Settings settings, Clock clock) {
		this.entries = entries;
		this.wait = new OutageWait(entries.operationTimeout());
		this.topics = topics;
		this.settings = settings;
		this.defaultTimeout = settings.timeout();
		this.clock = clock;
		this.layout = new SessionLayout(TransientEntries.segment(settings.namespace()), settings.knowsLogins());
	}

	ClusterSession create() {
		Instant now = this.clock.instant();
		return copyOf(new StoredSession(
				new SessionRecord(this.settings.ids().generate(), now, now, this.defaultTimeout, null, Map.of()), 0,
				false));
	}

	/** Returns a copy that deserializes its attributes when they are accessed. */
	ClusterSession copyOf(StoredSession stored) {
		return new ClusterSession(stored, this.settings, this.clock);
	}

	/**
	 * Returns a copy of a session, unless it has expired but has not been removed yet.
	 */
	Optional<ClusterSession> open(StoredSession stored) {
		return Optional.of(copyOf(stored)).filter((session) -> !session.isExpired());
	}

	SessionOptions options() {
		return this.settings.options();
	}

	Map<String, Session> openAll(List<StoredSession> found) {
		Map<String, Session> sessions = new HashMap<>();
		found.forEach((stored) -> open(stored).ifPresent((session) -> sessions.put(session.getId(), session)));
		return sessions;
	}

	CompletableFuture<Optional<StoredSession>> find(@Nullable String id) {
		if (id == null) {
			return CompletableFuture.completedFuture(Optional.empty());
		}
		String key = this.layout.key(id);
		// The local copy would be too old after a long wait.
		return this.settings.maxStaleness().isZero() ? read(key) : read(key, this.entries.operationTimeout())
			.exceptionallyCompose((failure) -> readLocally(key, unwrap(failure)));
	}

	private CompletableFuture<Optional<StoredSession>> read(String key) {
		return this.wait.call((limit) -> read(key, limit));
	}

	private CompletableFuture<Optional<StoredSession>> read(String key, Duration limit) {
		return this.entries.get(READ, key, limit).thenApply((found) -> found.flatMap((entry) -> decode(entry, false)));
	}

	/**
	 * Falls back to the copy on one server. That copy cannot prove that a session does
	 * not exist, because the session may have been created or renewed elsewhere.
	 * Likewise, a user may have logged in to a session that is anonymous in the copy.
	 */
	private CompletableFuture<Optional<StoredSession>> readLocally(String key, RuntimeException failure) {
		return this.entries.getLocal(READ, key, this.entries.operationTimeout()).handle((reply, localFailure) -> {
			if (localFailure != null || !reply.getGet().hasEntry()
					|| reply.getStalenessMillis() > this.settings.maxStaleness().toMillis()) {
				throw failure;
			}
			return Optional.of(decode(reply.getGet().getEntry(), true).filter(
					(stored) -> stored.record().principal() != null && !stored.record().isExpired(this.clock.instant()))
				.orElseThrow(() -> failure));
		});
	}

	private Optional<StoredSession> decode(Entry entry, boolean stale) {
		return decode(entry.getValue()).map((record) -> new StoredSession(record, entry.getVersion(), stale));
	}

	Optional<SessionRecord> decode(ByteString value) {
		try {
			return Optional.of(SessionRecord.decode(value));
		}
		catch (IOException ex) {
			this.unreadable.increment();
			this.formatLog.warn("An HTTP session is corrupt or was written by a newer release of Submarine Cluster. "
					+ "This instance treats the session as absent, so its user has to log in again. Cause: " + ex);
			return Optional.empty();
		}
	}

	CompletableFuture<List<StoredSession>> findByIndex(@Nullable String index, @Nullable String principal) {
		if (index == null || principal == null || !SessionChanges.PRINCIPAL_INDEXES.contains(index)) {
			return CompletableFuture.completedFuture(List.of());
		}
		String prefix = this.layout.indexPrefix(principal);
		return this.wait.call((limit) -> this.entries.list("Listing the HTTP sessions of a user", prefix, limit))
			.thenCompose((listed) -> {
				List<String> keys = listed.stream()
					.map((entry) -> this.layout.prefix() + entry.getKey().substring(prefix.length()))
					.toList();
				return readAll(keys);
			})
			.thenCompose((found) -> trimRevoked(
					found.stream().filter((stored) -> principal.equals(stored.record().principal())).toList()));
	}

	private CompletableFuture<List<StoredSession>> readAll(List<String> keys) {
		CompletableFuture<List<StoredSession>> result = CompletableFuture.completedFuture(new ArrayList<>());
		for (int start = 0; start < keys.size(); start += SEARCH_BATCH) {
			List<String> batch = keys.subList(start, Math.min(keys.size(), start + SEARCH_BATCH));
			result = result.thenCompose((found) -> {
				List<CompletableFuture<Optional<StoredSession>>> reads = batch.stream().map(this::read).toList();
				return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new)).thenApply((done) -> {
					reads.forEach((read) -> read.join().ifPresent(found::add));
					return found;
				});
			});
		}
		return result;
	}

	/**
	 * Deletes the older revoked sessions of a user, and returns the remaining sessions.
	 * With {@code maximumSessions}, every login searches the sessions of its user, so
	 * replaced sessions cannot accumulate. The latest ones are kept, because Spring
	 * Security needs them to notify their browsers and to delete the remember-me cookies.
	 */
	private CompletableFuture<List<StoredSession>> trimRevoked(List<StoredSession> sessions) {
		List<StoredSession> excess = sessions.stream()
			.filter((stored) -> stored.record().isRevoked())
			.sorted(Comparator.comparing((StoredSession stored) -> stored.record().accessed()).reversed())
			.skip(MAX_REVOKED)
			.limit(SEARCH_BATCH)
			.toList();
		return CompletableFuture
			.allOf(excess.stream()
				.map((stored) -> remove(stored.record(),
						TransientEntries.versionIs(this.layout.key(stored.record().id()), stored.version()),
						HttpSessionEvent.EXPIRED))
				.toArray(CompletableFuture<?>[]::new))
			.thenApply((done) -> sessions.stream().filter((stored) -> !excess.contains(stored)).toList());
	}

	/**
	 * Applies changes to one version of a session. The result is empty if the session has
	 * been changed or deleted since that version.
	 */
	CompletableFuture<Optional<StoredSession>> commit(StoredSession current, SessionChanges changes) {
		SessionRecord before = current.record();
		SessionRecord after = changes.applyTo(before);
		Instant now = this.clock.instant();
		if (after.isExpired(now) || changes.isBackdatedToExpire(now)) {
			return current.isNew() ? CompletableFuture.completedFuture(Optional.of(current))
					: remove(before, TransientEntries.versionIs(this.layout.key(before.id()), current.version()),
							HttpSessionEvent.EXPIRED)
						.thenApply((removed) -> removed ? Optional.of(current) : Optional.empty());
		}
		// A logout that keeps the session must not wait behind a flood of anonymous
		// writes.
		Quota window = (before.principal() != null) ? Quota.SESSIONS : SessionLayout.quota(after);
		ByteString value = after.encode();
		if (value.size() > RequestLimits.VALUE_BYTES) {
			return CompletableFuture.failedFuture(tooLarge(after,
					"It has %s bytes, and the limit is %s bytes.".formatted(value.size(), RequestLimits.VALUE_BYTES)));
		}
		Transaction transaction = this.layout.replacement(current, after, value, now);
		return this.wait.call((limit) -> this.entries.commit(SAVE, window, transaction, limit))
			.handle((result, failure) -> {
				if (failure != null) {
					// A lower limit applies until all servers have been upgraded.
					throw (unwrap(failure) instanceof NotAppliedException rejection
							&& rejection.reason() == NotAppliedException.Reason.LIMIT_EXCEEDED)
									? tooLarge(after, rejection.getMessage()) : unwrap(failure);
				}
				if (current.isNew()) {
					Assert.state(result.getSucceeded(),
							"Cannot save a new HTTP session because its ID is in use. Either an earlier save "
									+ "with an unknown outcome was applied, or the SessionIdGenerator has generated the same ID twice.");
					publish(HttpSessionEvent.CREATED, after);
				}
				return result.getSucceeded()
						? Optional.of(new StoredSession(after, result.getResults(0).getPut().getVersion(), false))
						: Optional.empty();
			});
	}

	/**
	 * Reports an oversized session as a mistake of the application instead of an outage.
	 */
	private static RuntimeException tooLarge(SessionRecord session, @Nullable String cause) {
		Map.Entry<String, ByteString> largest = session.attributes()
			.entrySet()
			.stream()
			.max(Comparator.comparingInt((attribute) -> attribute.getValue().size()))
			.orElse(Map.entry("", ByteString.EMPTY));
		return new IllegalArgumentException(
				("The HTTP session is too large and was not saved. Its largest attribute is '%s', with %s bytes. "
						+ "Store less data in the session. Cause: %s")
					.formatted(largest.getKey(), largest.getValue().size(), cause));
	}

	/**
	 * Deletes a session in whichever version it has, so that nobody can prevent a logout
	 * by continuously changing the session. If the principal changes at that moment, its
	 * index entry remains until it expires, and {@link #findByIndex} ignores the entry.
	 * @return whether the ID existed
	 */
	CompletableFuture<Boolean> delete(@Nullable String id) {
		if (id == null) {
			return CompletableFuture.completedFuture(false);
		}
		String key = this.layout.key(id);
		Compare exists = TransientEntries.versionIs(key, 0).toBuilder().setRelation(Compare.Relation.NOT_EQUAL).build();
		return this.wait.call((limit) -> this.entries.get(READ, key, limit)).thenCompose((found) -> {
			if (found.isEmpty()) {
				return CompletableFuture.completedFuture(false);
			}
			SessionRecord session = decode(found.get().getValue())
				.orElseGet(() -> new SessionRecord(id, Instant.EPOCH, Instant.EPOCH, Duration.ZERO, null, Map.of()));
			return remove(session, exists, HttpSessionEvent.DELETED)
				.thenCompose((removed) -> (removed ? DONE : deleteRenamed(session)).thenApply((done) -> true));
		});
	}

	/** Deletes a loaded session, even if a parallel request has since changed its ID. */
	CompletableFuture<?> delete(SessionRecord session) {
		return delete(session.id())
			.thenCompose((existed) -> (existed ? DONE : deleteRenamed(session)).thenApply((done) -> true));
	}

	CompletableFuture<?> deleteRenamed(SessionRecord session) {
		return findRenamed(session.principal(), session.created().toEpochMilli())
			.thenCompose((found) -> CompletableFuture
				.allOf(found.map(StoredSession::record).map(this::delete).toArray(CompletableFuture<?>[]::new)));
	}

	/** Recognizes a session under another ID by its user and its creation time. */
	CompletableFuture<Stream<StoredSession>> findRenamed(@Nullable String principal, long createdMillis) {
		return findByIndex(SessionChanges.PRINCIPAL_INDEXES.get(0), principal).thenApply((found) -> found.stream()
			.filter((stored) -> stored.record().created().toEpochMilli() == createdMillis));
	}

	private CompletableFuture<Boolean> remove(SessionRecord session, Compare condition, HttpSessionEvent event) {
		Transaction transaction = this.layout.removal(session, condition);
		return this.wait
			.call((limit) -> this.entries.commit("Deleting an HTTP session", SessionLayout.quota(session), transaction,
					limit))
			.thenApply((result) -> {
				if (result.getSucceeded()) {
					publish(event, session);
				}
				return result.getSucceeded();
			});
	}

	private void publish(HttpSessionEvent kind, SessionRecord session) {
		ByteString message = kind.message(session.encode());
		if (message.size() > this.topics.maxMessageBytes()) {
			this.formatLog.warn(
					"A session event is published without the session's attributes, because they exceed a quarter of submarine.cluster.topics.buffer-size.");
			message = kind.message(session.withoutAttributes().encode());
		}
		try {
			this.topics.publishBytes(
					HttpSessionEvent.topic(this.layout.prefix()), HttpSessionEvent
						.destination(SessionLayout.quota(session), SessionLayout.owner(session, message.size(), false)),
					message);
		}
		catch (NotAppliedException ex) {
			// The change has been applied, so the caller must not see a failure.
			this.failureLog.warn("A session event was lost. Cause: " + ex.getMessage());
		}
	}

	/** Reads a session without falling back to a copy that may be outdated. */
	CompletableFuture<Optional<StoredSession>> findLatest(String id) {
		return read(this.layout.key(id));
	}

	TopicSubscription subscribe(TopicListener<ByteString> listener) {
		return this.topics.subscribeBytes(HttpSessionEvent.topic(this.layout.prefix()), listener);
	}

	/**
	 * Converts a failure to the exception that a repository reports, and logs an outage.
	 */
	RuntimeException translate(Throwable failure) {
		RuntimeException cause = unwrap(failure);
		if (cause instanceof ClusterException outage) {
			this.failures.increment();
			this.failureLog.warn("HTTP sessions are unavailable, so the affected requests receive status 503. Cause: "
					+ outage.getMessage());
			return new SessionUnavailableException(UnavailableResponse.TEXT, outage);
		}
		return cause;
	}

	static RuntimeException unwrap(Throwable failure) {
		Throwable cause = Callbacks.unwrap(failure);
		return (cause instanceof RuntimeException runtime) ? runtime : new CompletionException(cause);
	}

	long unreadable() {
		return this.unreadable.sum() + this.settings.serializer().unreadable();
	}

	long failures() {
		return this.failures.sum();
	}

	boolean knowsLogins() {
		return this.layout.knowsLogins();
	}

	Duration waitLimit() {
		return this.wait.limit();
	}

	record Settings(String namespace, Duration timeout, Duration maxStaleness, SessionIdGenerator ids,
			AttributeSerializer serializer, SessionOptions options, boolean knowsLogins) {
	}

}
