package io.submarine.cluster.internal.integration.session;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.session.IndexResolver;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * One caller's copy of a session, which tracks the caller's changes. This class is
 * thread-safe because an asynchronous request can use its session on several threads.
 */
final class ClusterSession implements Session {

	private static final PrincipalNameIndexResolver<Session> PRINCIPAL = new PrincipalNameIndexResolver<>();

	/** The prefix of the attributes that hold session-scoped beans. */
	private static final String SCOPED_BEAN = "scopedTarget.";

	/**
	 * Matches the attributes of Spring and of this library, which they always put back.
	 */
	private static final Pattern MANAGED = Pattern.compile("SPRING_|org\\.springframework\\.|submarine\\.");

	/**
	 * Matches the attributes whose absence grants nothing. Their owners start again, for
	 * example with a login, and many of them are read by every request.
	 */
	private static final Pattern EXPENDABLE = Pattern.compile(
			"SPRING_SECURITY_|org\\.springframework\\.(security|web)\\.|" + Pattern.quote(StoredAttributes.TOKENS));

	/**
	 * The prefix of the hidden attributes that record since when no instance has been
	 * able to read an attribute.
	 */
	private static final String UNREADABLE_SINCE = "submarine.unreadableSince.";

	/** Long enough for a user's requests to reach the other release of an update. */
	private static final Duration UNREADABLE_PERIOD = Duration.ofMinutes(10);

	private final SessionStore.Settings settings;

	private final Clock clock;

	private final Map<String, Attribute> attributes = new HashMap<>();

	/** The latest known entry. After a merge, it contains changes of other callers. */
	private volatile StoredSession stored;

	/** The state of this copy when it was last loaded or saved. */
	private volatile SessionRecord saved;

	private String id;

	private Duration timeout;

	private @Nullable Instant accessed;

	private boolean servlet;

	/** Whether an unreadable attribute is absent, because this copy is never saved. */
	private boolean lenient;

	private CompletableFuture<?> lastSave = CompletableFuture.completedFuture(null);

	private volatile Runnable afterChange = () -> {
	};

	ClusterSession(StoredSession stored, SessionStore.Settings settings, Clock clock) {
		this.settings = settings;
		this.clock = clock;
		this.stored = stored;
		this.saved = stored.record();
		this.id = this.saved.id();
		this.timeout = this.saved.timeout();
		this.saved.attributes().forEach((name, bytes) -> this.attributes.put(name, new Attribute(name, bytes)));
	}

	/**
	 * Sets the action that follows each change. It runs without the monitor, so it may
	 * block.
	 */
	void afterEachChange(Runnable action) {
		this.afterChange = action;
	}

	synchronized void markAsServletSession() {
		this.servlet = true;
	}

	@Override
	public synchronized String getId() {
		return this.id;
	}

	@Override
	public synchronized String changeSessionId() {
		this.id = this.settings.ids().generate();
		return this.id;
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // As in Session.
	public synchronized <T> @Nullable T getAttribute(String name) {
		Attribute attribute = this.attributes.get(name);
		Object value = (attribute != null) ? attribute.get() : null;
		if (value != null) {
			this.attributes.remove(UNREADABLE_SINCE + name);
		}
		else if (attribute != null && !this.lenient && !EXPENDABLE.matcher(name).lookingAt()
				&& !SessionChanges.PRINCIPAL_ATTRIBUTES.contains(name)) {
			throw unreadable(name);
		}
		return (T) value;
	}

	/**
	 * Records the first failure to read an attribute. The attribute must never appear to
	 * be absent, because it may restrict the user, as a pending second factor does.
	 */
	private IllegalStateException unreadable(String name) {
		this.attributes.computeIfAbsent(UNREADABLE_SINCE + name, (key) -> new Attribute(key,
				ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, this.clock.wallMillis()))));
		return new IllegalStateException(
				("Cannot read the session attribute '%s', because this instance cannot deserialize it. The log names the cause. "
						+ "If no instance reads the attribute within %s minutes, the session ends.")
					.formatted(name, UNREADABLE_PERIOD.toMinutes()));
	}

	/**
	 * Returns whether the session has to end, because no instance has been able to read
	 * one of its attributes for too long. Its user would otherwise be locked out. This
	 * method can call the application's serializer.
	 */
	synchronized boolean isUnusable() {
		for (Attribute marker : this.attributes.values()) {
			if (marker.name.startsWith(UNREADABLE_SINCE) && this.clock.wallMillis()
					- marker.bytes.asReadOnlyByteBuffer().getLong() >= UNREADABLE_PERIOD.toMillis()) {
				Attribute attribute = this.attributes.get(marker.name.substring(UNREADABLE_SINCE.length()));
				// The release that failed may have been rolled back.
				if (attribute != null && attribute.get() == null) {
					return true;
				}
			}
		}
		return false;
	}

	@Override
	public synchronized Set<String> getAttributeNames() {
		Set<String> names = new HashSet<>(this.attributes.keySet());
		names.removeIf((name) -> name.startsWith(UNREADABLE_SINCE));
		return names;
	}

	@Override
	public void setAttribute(String name, @Nullable Object value) {
		Assert.notNull(name, "The attribute name must not be null");
		if (value == null || this.settings.serializer().omits(name, value)) {
			removeAttribute(name);
			return;
		}
		synchronized (this) {
			this.attributes.computeIfAbsent(name, (key) -> new Attribute(key, ByteString.EMPTY)).set(value);
			this.attributes.remove(UNREADABLE_SINCE + name);
		}
		this.afterChange.run();
	}

	@Override
	public void removeAttribute(String name) {
		synchronized (this) {
			this.attributes.remove(UNREADABLE_SINCE + name);
			if (this.attributes.remove(name) == null) {
				return;
			}
		}
		this.afterChange.run();
	}

	@Override
	public Instant getCreationTime() {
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
	public void setMaxInactiveInterval(Duration interval) {
		synchronized (this) {
			// Zero means "never expires" for the HttpSession of a request, but "has
			// expired" for a session from the repository.
			boolean httpSession = this.servlet && isAccessed() && !isExpired();
			this.timeout = (interval.isZero() && httpSession) ? SessionRecord.NO_TIMEOUT : interval;
		}
		this.afterChange.run();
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

	StoredSession stored() {
		return this.stored;
	}

	synchronized SessionChanges changes() {
		Map<String, ByteString> serialized = new HashMap<>();
		this.attributes.forEach((name, attribute) -> serialized.put(name, attribute.serialize()));
		String principal = principalFor(serialized);
		Duration limited = SessionRecord.min(this.timeout, Duration.ofMillis(Long.MAX_VALUE));
		return new SessionChanges(this.saved, new SessionRecord(this.id, this.saved.created(), getLastAccessedTime(),
				limited, principal, serialized));
	}

	private @Nullable String principalFor(Map<String, ByteString> serialized) {
		SessionRecord before = this.saved;
		IndexResolver<Session> resolver = this.settings.options().indexResolver();
		if (resolver == null) {
			return SessionChanges.affectPrincipal(before.attributes(), serialized) ? resolvePrincipal(this)
					: before.principal();
		}
		if (before.attributes().equals(serialized)) {
			return before.principal();
		}
		// The resolver can read any attribute. A copy hides the changes that are not
		// saved, such as a temporary authentication.
		ClusterSession copy = new ClusterSession(new StoredSession(
				new SessionRecord(this.id, before.created(), getLastAccessedTime(), this.timeout, null, serialized), 0,
				false), this.settings, this.clock);
		copy.lenient = true;
		Map<String, String> indexes = resolver.resolveIndexesFor(copy);
		String principal = SessionChanges.PRINCIPAL_INDEXES.stream()
			.map(indexes::get)
			.filter(Objects::nonNull)
			.findFirst()
			.orElse(null);
		if (principal == null && copy.attributes.values().stream().noneMatch(Attribute::isUnreadable)) {
			// Without a name, a login would be evicted like an anonymous session.
			principal = resolvePrincipal(copy);
		}
		// An attribute that only another release can read is not a logout.
		return (principal == null && copy.attributes.values().stream().anyMatch(Attribute::isUnreadable))
				? before.principal() : principal;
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

	/**
	 * An attribute, which is guarded by the session's monitor. It is deserialized only on
	 * demand, so that a release is not affected by classes that it does not use.
	 */
	private final class Attribute {

		private final String name;

		/**
		 * The bytes that were last loaded or serialized, which are empty for a new
		 * attribute.
		 */
		private ByteString bytes;

		private @Nullable Object value;

		/**
		 * The serialized form of the value before the caller received it. Another copy
		 * can differ, for example in the order of a set whose items use identity hashes.
		 */
		private @Nullable ByteString snapshot;

		private boolean unreadable;

		/** Whether the value that was read cannot be serialized. */
		private boolean unwritable;

		/** Whether the caller has set a new value, which is always saved. */
		private boolean replaced;

		/**
		 * Whether the caller has put back the object that it had read, which is saved
		 * only if it has changed. Spring puts back every session-scoped bean that a
		 * request has used, so a reading request would otherwise undo a parallel update.
		 */
		private boolean putBack;

		Attribute(String name, ByteString bytes) {
			this.name = name;
			this.bytes = bytes;
		}

		boolean isUnreadable() {
			return this.unreadable;
		}

		@Nullable Object get() {
			boolean tracked = isTracked();
			if (this.value == null && !this.unreadable) {
				this.value = serializer().deserialize(this.name, this.bytes);
				this.unreadable = this.value == null;
				if (tracked && this.value != null) {
					takeSnapshot(this.value);
				}
			}
			this.putBack |= tracked && !this.unwritable;
			return this.value;
		}

		/** Reading must also work for a value that this instance could not save again. */
		private void takeSnapshot(Object read) {
			try {
				this.snapshot = serializer().snapshot(this.name, read);
			}
			catch (IllegalArgumentException ex) {
				this.unwritable = true;
			}
		}

		/** Returns whether a change inside the value is saved without setAttribute. */
		private boolean isTracked() {
			SaveMode mode = ClusterSession.this.settings.options().saveMode();
			if (mode == null) {
				return !MANAGED.matcher(this.name).lookingAt();
			}
			// Spring puts a bean back only after the response has been sent, which is too
			// late for the browser's next request.
			return mode != SaveMode.ON_SET_ATTRIBUTE || this.name.startsWith(SCOPED_BEAN);
		}

		@SuppressWarnings("ReferenceEquality") // An equal object is a replacement too.
		void set(Object value) {
			// A constant is the same object even if the caller has not read it from the
			// session.
			this.replaced |= value != this.value || ClassUtils.isSimpleValueType(value.getClass());
			this.putBack = true;
			this.unreadable = false;
			this.unwritable = false;
			this.value = value;
		}

		/** Returns the same object as before unless the attribute has to be written. */
		ByteString serialize() {
			if (this.value != null && (this.replaced || (this.putBack && !isUnchanged(this.value)))) {
				this.bytes = serializer().serialize(this.name, this.value);
				this.snapshot = null;
			}
			this.replaced = false;
			this.putBack = false;
			return this.bytes;
		}

		private boolean isUnchanged(Object read) {
			ByteString current = serializer().snapshot(this.name, read);
			if (current.equals(this.bytes) || current.equals(this.snapshot)) {
				return true;
			}
			// Deserialization alone changes details such as a map's capacity.
			Object original = serializer().deserialize(this.name, this.bytes);
			return original != null && current.equals(serializer().snapshot(this.name, original));
		}

		private AttributeSerializer serializer() {
			return ClusterSession.this.settings.serializer();
		}

	}

}
