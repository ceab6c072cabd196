package io.submarine.cluster.bridge.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.util.Assert;

/**
 * One caller's copy of a session, which tracks the caller's changes. This class is
 * thread-safe because an asynchronous request can use its session on several threads.
 */
final class ClusterSession implements Session {

	private static final PrincipalNameIndexResolver<Session> PRINCIPAL = new PrincipalNameIndexResolver<>();

	private final AttributeSerializer serializer;

	private final SessionIdGenerator ids;

	private final Clock clock;

	private final Map<String, Attribute> attributes = new HashMap<>();

	/** The latest known entry. After a merge, it contains changes of other callers. */
	private volatile StoredSession stored;

	/** The state of this copy when it was last loaded or saved. */
	private volatile SessionRecord saved;

	private String id;

	private Duration timeout;

	private @Nullable Instant accessed;

	private CompletableFuture<?> lastSave = CompletableFuture.completedFuture(null);

	ClusterSession(StoredSession stored, AttributeSerializer serializer, SessionIdGenerator ids, Clock clock) {
		this.serializer = serializer;
		this.ids = ids;
		this.clock = clock;
		this.stored = stored;
		this.saved = stored.record();
		this.id = this.saved.id();
		this.timeout = this.saved.timeout();
		this.saved.attributes().forEach((name, bytes) -> this.attributes.put(name, new Attribute(name, bytes)));
	}

	/** Deserializes all attributes, and returns whether that has succeeded. */
	synchronized boolean isReadable() {
		return this.attributes.values().stream().allMatch((attribute) -> attribute.deserialize() != null);
	}

	@Override
	public synchronized String getId() {
		return this.id;
	}

	@Override
	public synchronized String changeSessionId() {
		this.id = this.ids.generate();
		return this.id;
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // As in Session.
	public synchronized <T> @Nullable T getAttribute(String name) {
		Attribute attribute = this.attributes.get(name);
		return (attribute != null) ? (T) attribute.get() : null;
	}

	@Override
	public synchronized Set<String> getAttributeNames() {
		return new HashSet<>(this.attributes.keySet());
	}

	@Override
	public synchronized void setAttribute(String name, @Nullable Object value) {
		Assert.notNull(name, "The attribute name must not be null");
		if (value == null) {
			removeAttribute(name);
		}
		else {
			this.attributes.computeIfAbsent(name, (key) -> new Attribute(key, ByteString.EMPTY)).set(value);
		}
	}

	@Override
	public synchronized void removeAttribute(String name) {
		this.attributes.remove(name);
	}

	@Override
	public synchronized Instant getCreationTime() {
		return this.saved.created();
	}

	@Override
	public synchronized void setLastAccessedTime(Instant time) {
		this.accessed = time;
	}

	@Override
	public synchronized Instant getLastAccessedTime() {
		return (this.accessed != null) ? this.accessed : this.saved.accessed();
	}

	@Override
	public synchronized void setMaxInactiveInterval(Duration interval) {
		this.timeout = interval;
	}

	@Override
	public synchronized Duration getMaxInactiveInterval() {
		return this.timeout;
	}

	@Override
	public synchronized boolean isExpired() {
		if (this.accessed == null && this.timeout.equals(this.saved.timeout())) {
			return this.saved.isExpired(this.clock.instant());
		}
		return !this.timeout.isNegative()
				&& Duration.between(getLastAccessedTime(), this.clock.instant()).compareTo(this.timeout) >= 0;
	}

	/** Returns whether the caller has set the time of the last access. */
	synchronized boolean isAccessed() {
		return this.accessed != null;
	}

	synchronized StoredSession stored() {
		return this.stored;
	}

	synchronized SessionChanges changes() {
		Map<String, ByteString> serialized = new HashMap<>();
		this.attributes.forEach((name, attribute) -> serialized.put(name, attribute.serialize()));
		String principal = SessionChanges.affectPrincipal(this.saved.attributes(), serialized) ? resolvePrincipal(this)
				: this.saved.principal();
		Duration limited = SessionRecord.min(this.timeout, Duration.ofMillis(Long.MAX_VALUE));
		return new SessionChanges(this.saved, new SessionRecord(this.id, this.saved.created(), getLastAccessedTime(),
				limited, principal, serialized));
	}

	static @Nullable String resolvePrincipal(Session session) {
		String reactive = session.getAttribute(ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME);
		return (reactive != null) ? reactive : PRINCIPAL.resolveIndexValueFor(session);
	}

	/** Runs on an engine thread, which must not wait for the monitor. */
	void markSaved(SessionChanges changes, StoredSession result) {
		this.saved = changes.after();
		this.stored = result;
	}

	/**
	 * Starts a save when the previous save of this copy has finished. Overlapping saves
	 * would both try to create the session or to change its ID.
	 * @param executor runs a save that has had to wait, because serialization calls
	 * application code
	 */
	synchronized CompletableFuture<?> enqueue(Supplier<CompletableFuture<?>> save, Executor executor) {
		CompletableFuture<Boolean> previous = this.lastSave.handle((result, failure) -> true);
		this.lastSave = previous.thenComposeAsync((ignored) -> save.get(),
				previous.isDone() ? Runnable::run : executor);
		return this.lastSave;
	}

	/** An attribute, which is guarded by the session's monitor. */
	private final class Attribute {

		private final String name;

		/** The bytes that were loaded, which are empty for a new attribute. */
		private final ByteString loaded;

		private @Nullable Object value;

		/**
		 * The serialized value from just before the application first had access to it.
		 * Changes inside the object are detected by a comparison with these bytes. The
		 * loaded bytes are not sufficient, because deserialization changes details such
		 * as a map's capacity.
		 */
		private @Nullable ByteString baseline;

		Attribute(String name, ByteString loaded) {
			this.name = name;
			this.loaded = loaded;
		}

		@Nullable Object deserialize() {
			if (this.value == null) {
				this.value = ClusterSession.this.serializer.deserialize(this.name, this.loaded);
			}
			return this.value;
		}

		@Nullable Object get() {
			Object current = deserialize();
			if (this.baseline == null && current != null) {
				this.baseline = ClusterSession.this.serializer.serialize(this.name, current);
			}
			return current;
		}

		void set(Object value) {
			this.value = value;
			if (this.baseline == null) {
				this.baseline = this.loaded;
			}
		}

		ByteString serialize() {
			if (this.baseline == null || this.value == null) {
				return this.loaded;
			}
			ByteString current = ClusterSession.this.serializer.serialize(this.name, this.value);
			return current.equals(this.baseline) ? this.loaded : current;
		}

	}

}
