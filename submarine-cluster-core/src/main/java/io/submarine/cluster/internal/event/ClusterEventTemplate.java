package io.submarine.cluster.internal.event;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.client.AsyncCalls;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.TimeLimit;
import io.submarine.cluster.internal.feed.EventMessage;
import io.submarine.cluster.internal.feed.FeedFilter;
import io.submarine.cluster.internal.observation.ObservedClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.EventContent;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.backoff.BackOff;

/**
 * The events of one cluster in this process: publishes them, and reads them for the
 * {@link ClusterEventListeners}, which find it through the beans of type
 * {@link io.submarine.cluster.Cluster}. Thread-safe. Nothing needs to be closed.
 */
public final class ClusterEventTemplate implements ClusterEventPublisher {

	final ClusterClient client;

	final ClusterEventCodec codec;

	final Settings settings;

	/** Where listeners store their positions; {@code null} to keep them in memory. */
	final @Nullable Path directory;

	private final ObservedClient observed;

	private final Supplier<String> memberId;

	private final ClusterMember.Kind memberKind;

	/**
	 * Creates a template that publishes as the given member.
	 * @param client a client of the cluster
	 * @param types classes with {@link ClusterEventType}; others are added when a
	 * listener or a publisher names them
	 * @param mapper writes and reads the events
	 * @param memberId the id of this process as a member: the origin of its events
	 * @param memberKind the kind of member that this process is
	 * @param directory where listeners store their positions; {@code null} to keep them
	 * in memory
	 * @param settings how listeners are called
	 * @throws IllegalArgumentException if the name of a type is malformed, or is given to
	 * two classes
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
		client.encodeEventsWith(this::encode);
	}

	@Override
	public PublishedEvent publish(Object event) {
		return publish(encode(event, ""));
	}

	@Override
	public PublishedEvent send(String memberId, Object event) {
		return publish(encode(event, target(memberId)));
	}

	@Override
	public CompletableFuture<PublishedEvent> publishAsync(Object event) {
		return submitAsync(event, "");
	}

	@Override
	public CompletableFuture<PublishedEvent> sendAsync(String memberId, Object event) {
		return submitAsync(event, target(memberId));
	}

	private static String target(String memberId) {
		if (memberId.isEmpty()) {
			throw new IllegalArgumentException("the id of the member is empty: use publish to reach all members");
		}
		return memberId;
	}

	private CompletableFuture<PublishedEvent> submitAsync(Object event, String target) {
		AsyncCalls async = new AsyncCalls(this.client.callbacks());
		return async.start(() -> async.chain(write(encode(event, target))));
	}

	@Override
	public <T> Watch subscribe(Class<T> type, WatchListener<ClusterEvent<T>> listener, WatchOptions... options) {
		return EventWatch.open(this, type, listener, WatchOptions.of(options));
	}

	EventMessage encode(Object event, String target) {
		return this.codec.write(UUID.randomUUID().toString(), memberId(), event).withTarget(target);
	}

	/** An event that is published again after a failure keeps its id. */
	PublishedEvent publish(EventMessage message) {
		return write(message).await();
	}

	private ReplyReader<?, PublishedEvent> write(EventMessage message) {
		String what = "publish '%s' %s".formatted(message.type(), message.id());
		Command command = Command.newBuilder().setPublish(EventContent.publish(message)).build();
		return ReplyReader.ofWrite(what, this.observed.write(what, command, this.settings.timeout()),
				(reply) -> new PublishedEvent(message.id(), reply.getPublish().getRevision()));
	}

	String cluster() {
		return this.client.cluster();
	}

	String memberId() {
		return this.memberId.get();
	}

	/** Selects the events that are addressed to this member or to all. */
	FeedFilter filter() {
		return FeedFilter.nothing().withEventsFor(memberId(), this.memberKind.name());
	}

	/**
	 * How events are published and listeners called.
	 *
	 * @param retries the pauses between the attempts to handle an event; when it stops,
	 * the event is abandoned
	 * @param shutdownLimit the time that a call in progress has to return after a stop;
	 * then it is interrupted
	 * @param virtualThreads whether listeners use virtual threads, which need JDK 21
	 * @param timeout the time limit of a call to the cluster, from 1 ms to 1 hour
	 * @param observations where calls are observed
	 */
	public record Settings(BackOff retries, Duration shutdownLimit, boolean virtualThreads, Duration timeout,
			ObservationRegistry observations) {

		public Settings {
			TimeLimit.check(timeout);
			if (shutdownLimit.isNegative()) {
				throw new IllegalArgumentException("shutdown limit is %s, at least 0".formatted(shutdownLimit));
			}
		}

	}

}
