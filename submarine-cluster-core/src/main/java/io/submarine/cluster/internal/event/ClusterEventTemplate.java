package io.submarine.cluster.internal.event;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.OperationTimeout;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.outbox.Outboxes;
import io.submarine.cluster.internal.outbox.TransactionRows;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.backoff.BackOff;

/**
 * Publishes events to one cluster, and provides the client, codec and settings that
 * listeners need to receive that cluster's events. {@link ClusterEventListeners} finds
 * the template through the {@link io.submarine.cluster.Cluster} beans. This class is
 * thread-safe and does not need to be closed.
 */
public final class ClusterEventTemplate implements ClusterEventPublisher {

	final ClusterClient client;

	final ClusterEventCodec codec;

	final Settings settings;

	/**
	 * The directory in which listeners save their positions, or {@code null} to keep the
	 * positions only in memory.
	 */
	final @Nullable Path directory;

	private final ObservedClient observed;

	private final Supplier<String> memberId;

	private final ClusterMember.Kind memberKind;

	private final ClusterEventPublisher immediate = new Immediate();

	private final DeferredEvents deferred;

	private final Outboxes outboxes;

	private volatile long maxDeferredBytes = Long.MAX_VALUE;

	/**
	 * Creates a template that publishes events under the given member ID.
	 * @param client the cluster client
	 * @param types the classes annotated with {@link ClusterEventType} to register
	 * initially. Other classes are registered when a listener or a publisher uses them.
	 * @param mapper the mapper that serializes and deserializes events
	 * @param memberId supplies the member ID of this instance, which becomes the origin
	 * of its events
	 * @param memberKind the member kind of this instance
	 * @param directory the directory in which listeners save their positions, or
	 * {@code null} to keep the positions only in memory
	 * @param settings the settings for publishing events and calling listeners
	 * @throws IllegalArgumentException if an event type name is invalid or is used by two
	 * classes
	 */
	public ClusterEventTemplate(ClusterClient client, Collection<Class<?>> types, JsonMapper mapper,
			Supplier<String> memberId, ClusterMember.Kind memberKind, @Nullable Path directory, Settings settings) {
		this(client, new ClusterEventCodec(types, mapper), memberId, memberKind, directory, settings);
	}

	ClusterEventTemplate(ClusterClient client, ClusterEventCodec codec, Supplier<String> memberId,
			ClusterMember.Kind memberKind, @Nullable Path directory, Settings settings) {
		this.client = client;
		this.observed = new ObservedClient(client, settings.observations());
		this.codec = codec;
		this.memberId = memberId;
		this.memberKind = memberKind;
		this.directory = directory;
		this.settings = settings;
		this.outboxes = new Outboxes(client, settings.timeout());
		this.deferred = new DeferredEvents(client, settings.timeout(), this.outboxes.inMemory());
		client.encodeEventsWith((event, target) -> encode(event, target).toPublish());
	}

	@Override
	public PublishedEvent publish(Object event) {
		return awaitAndPublish(event, "", true);
	}

	@Override
	public PublishedEvent send(String memberId, Object event) {
		return awaitAndPublish(event, target(memberId), true);
	}

	private PublishedEvent awaitAndPublish(Object event, String target, boolean transactional) {
		boolean deferred = transactional && mustDefer();
		this.client.startupWait().await(false);
		EventMessage message = encode(event, target);
		return deferred ? defer(message) : publish(message);
	}

	@Override
	public CompletableFuture<PublishedEvent> publishAsync(Object event) {
		return submitAsync(event, "", true);
	}

	@Override
	public CompletableFuture<PublishedEvent> sendAsync(String memberId, Object event) {
		return submitAsync(event, target(memberId), true);
	}

	@Override
	public ClusterEventPublisher immediately() {
		return this.immediate;
	}

	private boolean mustDefer() {
		return CurrentTransaction.frame() != null || this.deferred.followsReactiveTransactions();
	}

	private PublishedEvent defer(EventMessage message) {
		if (message.bytes().size() > this.maxDeferredBytes) {
			throw new NotAppliedException(NotAppliedException.Reason.LIMIT_EXCEEDED,
					"The event was not published because its %s bytes exceed submarine.cluster.metadata.max-value-size (%s bytes)."
						.formatted(message.bytes().size(), this.maxDeferredBytes),
					null);
		}
		Frame transaction = CurrentTransaction.frame();
		TransactionRows rows = this.outboxes.current();
		this.observed.store(message.toPublish(), (event) -> {
			if (rows != null) {
				rows.addEvent(event);
			}
			else if (transaction != null) {
				this.deferred.afterCommit(transaction, event);
			}
			else {
				this.deferred.afterReactiveTransactions(event);
			}
		});
		return new PublishedEvent(message.id(), 0);
	}

	/**
	 * Stores the eviction of cache entries in the outbox of the current transaction.
	 * @return {@code false} if the calling thread has no transaction with an outbox
	 */
	public boolean storeEviction(Object event) {
		TransactionRows rows = this.outboxes.current();
		if (rows != null) {
			this.observed.store(encode(event, "").toPublish(), rows::addEviction);
		}
		return rows != null;
	}

	/** Sets the size limit for events that the cluster sees only after a commit. */
	public ClusterEventTemplate limitDeferredEvents(long bytes) {
		this.maxDeferredBytes = bytes;
		return this;
	}

	public Outboxes outboxes() {
		return this.outboxes;
	}

	/** Sends the events that wait in memory, for up to five seconds. */
	public void flush() {
		this.deferred.flush();
	}

	private static String target(String memberId) {
		if (memberId.isEmpty()) {
			throw new IllegalArgumentException(
					"'memberId' must not be empty. To send an event to all instances, use publish instead.");
		}
		return memberId;
	}

	private CompletableFuture<PublishedEvent> submitAsync(Object event, String target, boolean transactional) {
		return ReplyReader.startAsync(() -> {
			EventMessage message = encode(event, target);
			// A future that waited for the commit would deadlock a caller that joins the
			// future inside the transaction.
			return (transactional && mustDefer()) ? CompletableFuture.completedFuture(defer(message)) : submit(message);
		});
	}

	CompletableFuture<PublishedEvent> submit(EventMessage message) {
		return write(message, this.client.startupWait().extend(this.settings.timeout()))
			.toFuture(this.client.callbacks());
	}

	@Override
	public <T> Watch subscribe(Class<T> type, WatchListener<ClusterEvent<T>> listener, WatchOptions... options) {
		return EventWatch.open(this, type, listener, WatchOptions.of(options));
	}

	/**
	 * Returns whether events that have been published may be overdue on this instance.
	 */
	public boolean isBehind() {
		LocalServer local = this.client.localServer();
		if (local != null && local.handlesAllCalls()) {
			return local.isBehind();
		}
		// A server whose disk is nearly full is read-only, but still receives events.
		ClusterView view = this.client.view();
		return view.status() != ClusterStatus.AVAILABLE
				&& (view.status() != ClusterStatus.READ_ONLY || view.staleness().toSeconds() > 0);
	}

	EventMessage encode(Object event, String target) {
		if (target.length() > Keys.MAX_BYTES) {
			throw new NotAppliedException(NotAppliedException.Reason.LIMIT_EXCEEDED,
					"The event was not published because a member ID cannot be longer than %s bytes, but the target has %s characters."
						.formatted(Keys.MAX_BYTES, target.length()),
					null);
		}
		return this.codec.write(UUID.randomUUID().toString(), memberId(), event).withTarget(target);
	}

	/**
	 * Publishes an event that has already been encoded. A caller that retries with the
	 * same message after a failure therefore reuses the same event ID.
	 */
	PublishedEvent publish(EventMessage message) {
		return write(message, this.settings.timeout()).await();
	}

	private ReplyReader<?, PublishedEvent> write(EventMessage message, Duration timeout) {
		String what = "publish '" + message.type() + "' " + message.id();
		Command command = Command.newBuilder().setPublish(message.toPublish()).build();
		return ReplyReader.ofWrite(what, this.observed.write(what, command, timeout),
				(reply) -> new PublishedEvent(message.id(), reply.getPublish().getRevision()));
	}

	String cluster() {
		return this.client.cluster();
	}

	String memberId() {
		return this.memberId.get();
	}

	/**
	 * Returns a change feed filter that selects the events addressed to this instance or
	 * to all instances.
	 */
	FeedFilter filter() {
		return PublisherMarker.addTo(FeedFilter.nothing().withEventsFor(memberId(), this.memberKind.name()));
	}

	private final class Immediate implements ClusterEventPublisher {

		@Override
		public PublishedEvent publish(Object event) {
			return awaitAndPublish(event, "", false);
		}

		@Override
		public PublishedEvent send(String memberId, Object event) {
			return awaitAndPublish(event, target(memberId), false);
		}

		@Override
		public CompletableFuture<PublishedEvent> publishAsync(Object event) {
			return submitAsync(event, "", false);
		}

		@Override
		public CompletableFuture<PublishedEvent> sendAsync(String memberId, Object event) {
			return submitAsync(event, target(memberId), false);
		}

		@Override
		public ClusterEventPublisher immediately() {
			return this;
		}

		@Override
		public <T> Watch subscribe(Class<T> type, WatchListener<ClusterEvent<T>> listener, WatchOptions... options) {
			return ClusterEventTemplate.this.subscribe(type, listener, options);
		}

	}

	/**
	 * Settings for publishing events and calling listeners.
	 *
	 * @param retries the delays between attempts to handle an event. When the back-off is
	 * exhausted, the listener gives up on the event.
	 * @param shutdownLimit how long a stopping listener waits for a call in progress
	 * before interrupting it
	 * @param virtualThreads whether listeners run on virtual threads
	 * @param timeout the timeout for each request to the cluster, between 1 ms and 1 hour
	 * @param observations the registry that records observations of publish and listener
	 * calls
	 */
	public record Settings(BackOff retries, Duration shutdownLimit, boolean virtualThreads, Duration timeout,
			ObservationRegistry observations) {

		public Settings {
			OperationTimeout.check(timeout);
			if (shutdownLimit.isNegative()) {
				throw new IllegalArgumentException(
						"The listener shutdown timeout must not be negative, but is %s".formatted(shutdownLimit));
			}
		}

	}

}
