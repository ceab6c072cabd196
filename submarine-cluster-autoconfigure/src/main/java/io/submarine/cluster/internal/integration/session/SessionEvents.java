package io.submarine.cluster.internal.integration.session;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.event.PhasedLifecycle;
import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.topic.TopicListener;
import io.submarine.cluster.topic.TopicSubscription;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/**
 * Publishes Spring Session's events in this application context, for the sessions of all
 * instances. Listeners are called one at a time on a dedicated thread.
 */
final class SessionEvents extends PhasedLifecycle implements TopicListener<ByteString> {

	/** Starts before the web server, and stops after it. */
	private static final int PHASE = DEFAULT_PHASE - 3072;

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(SessionEvents.class));

	private final SessionStore store;

	private final Object repository;

	private final ApplicationEventPublisher publisher;

	private volatile @Nullable TopicSubscription subscription;

	SessionEvents(SessionStore store, Object repository, ApplicationEventPublisher publisher) {
		super(PHASE);
		this.store = store;
		this.repository = repository;
		this.publisher = publisher;
	}

	@Override
	public void onMessage(ByteString message) {
		HttpSessionEvent kind = HttpSessionEvent.kindOf(message);
		if (kind != null) {
			this.store.decode(HttpSessionEvent.sessionOf(message)).ifPresent((record) -> publish(kind, record));
		}
	}

	private void publish(HttpSessionEvent kind, SessionRecord record) {
		// The version is unknown. If a listener saves the session, the comparison fails,
		// and the changes are applied to the current entry if there is one.
		ClusterSession session = this.store.copyOf(new StoredSession(record, Long.MAX_VALUE, false));
		AbstractSessionEvent event = switch (kind) {
			case CREATED -> new SessionCreatedEvent(this.repository, session);
			case DELETED -> new SessionDeletedEvent(this.repository, session);
			case EXPIRED -> new SessionExpiredEvent(this.repository, session);
		};
		this.publisher.publishEvent(event);
		if (kind == HttpSessionEvent.CREATED) {
			if (session.getMaxInactiveInterval().isZero()) {
				session.setMaxInactiveInterval(SessionRecord.NO_TIMEOUT);
			}
			SessionChanges changes = session.changes();
			if (!changes.isEmpty()) {
				initialize(changes).join();
			}
		}
	}

	/**
	 * Stores what the listeners have set in a new session. The listeners run on every
	 * instance and after the request, so their values must never replace those that a
	 * request has set.
	 */
	private CompletableFuture<Boolean> initialize(SessionChanges changes) {
		return this.store.findLatest(changes.before().id()).thenComposeAsync((found) -> {
			if (found.isEmpty()) {
				return CompletableFuture.completedFuture(true);
			}
			SessionRecord current = found.get().record();
			Map<String, ByteString> attributes = new HashMap<>(current.attributes());
			changes.after().attributes().forEach((name, value) -> {
				if (!changes.before().attributes().containsKey(name)) {
					attributes.putIfAbsent(name, value);
				}
			});
			boolean untouched = current.timeout().equals(this.store.defaultTimeout)
					&& current.timeout().equals(changes.before().timeout());
			SessionChanges missing = new SessionChanges(current,
					new SessionRecord(current.id(), current.created(), current.accessed(),
							(untouched ? changes.after() : current).timeout(), current.principal(), attributes));
			return missing.isEmpty() ? CompletableFuture.completedFuture(true)
					: this.store.commit(found.get(), missing).thenApply(Optional::isPresent);
		}, this.store.entries.steps())
			.thenCompose((done) -> done ? CompletableFuture.completedFuture(true) : initialize(changes));
	}

	@Override
	public void onGap() {
		this.log.warn(
				"This instance may have missed session events, because it was disconnected, its listeners are too slow, "
						+ "or the cluster has continued after a restore or a recovery. If the application has "
						+ "session listeners, they may not have released the resources of deleted sessions.");
	}

	@Override
	public void start() {
		this.subscription = this.store.subscribe(this);
		super.start();
	}

	@Override
	public void stop() {
		super.stop();
		TopicSubscription current = this.subscription;
		if (current != null) {
			current.close();
		}
	}

}
