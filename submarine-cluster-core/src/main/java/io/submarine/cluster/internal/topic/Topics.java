package io.submarine.cluster.internal.topic;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.TopicTransport;
import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicLoss;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.json.MessageTypes;
import io.submarine.cluster.internal.support.json.UnreadableValueException;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.topic.ClusterTopics;
import io.submarine.cluster.topic.TopicListener;
import io.submarine.cluster.topic.TopicSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The topics of one cluster. In addition to the public API, this class offers byte-level
 * methods for the library's own topics, whose names start with {@code _cluster/}.
 * Thread-safe.
 */
public final class Topics implements ClusterTopics, TopicTransport.Observer {

	private static final Logger logger = Loggers.get(ClusterTopics.class);

	private static final String RESERVED = "_cluster/";

	private static final int MAX_NAME_LENGTH = 255;

	private static final int MAX_SUBSCRIPTIONS = 50_000;

	private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

	private static final Duration ERROR_INTERVAL = Duration.ofMinutes(1);

	private final long bufferBytes;

	private final MetadataSerializer serializer;

	private final Scheduler scheduler;

	private final Executor executor;

	private final TopicReceiver receiver;

	private final PostponedMessages postponed;

	private final CompletableFuture<@Nullable Void> firstUse = new CompletableFuture<>();

	private final LongAdder delivered = new LongAdder();

	private final LongAdder gaps = new LongAdder();

	private final LongAdder failures = new LongAdder();

	/** The published messages. */
	private final TopicLog log;

	@GuardedBy("log")
	private @Nullable TopicTransport transport;

	private volatile @Nullable TopicSender sender;

	@GuardedBy("log")
	private long publisher;

	@GuardedBy("log")
	private long sequence;

	@GuardedBy("log")
	private long sessionEventSequence;

	@GuardedBy("log")
	private boolean used;

	@GuardedBy("log")
	private boolean stopped;

	/** Creates topics with the default operation timeout. */
	public Topics(long bufferBytes, MetadataSerializer serializer, Scheduler scheduler, Executor executor) {
		this(bufferBytes, serializer, scheduler, executor, Duration.ofSeconds(5));
	}

	/**
	 * Creates the topics, which buffer messages until the client has started.
	 * @param executor runs the application's listeners, and must not run them on the
	 * calling thread
	 * @param timeout how long a message waits for reactive transactions
	 */
	public Topics(long bufferBytes, MetadataSerializer serializer, Scheduler scheduler, Executor executor,
			Duration timeout) {
		this.postponed = new PostponedMessages(scheduler, executor, timeout);
		this.bufferBytes = bufferBytes;
		this.serializer = serializer;
		this.scheduler = scheduler;
		this.executor = executor;
		this.log = new TopicLog(bufferBytes);
		this.receiver = new TopicReceiver(scheduler.clock());
		synchronized (this.log) {
			choosePublisher();
		}
	}

	/**
	 * Chooses a new publisher ID. This is repeated whenever the client starts, and
	 * involves the clocks, because instances that are restored from one JVM checkpoint
	 * would otherwise share an ID and discard each other's messages as duplicates.
	 */
	@GuardedBy("log")
	private void choosePublisher() {
		this.publisher = this.scheduler.newRandom().nextLong() ^ now()
				^ Long.reverse(this.scheduler.clock().wallMillis());
		this.sequence = 0;
		this.sessionEventSequence = 0;
	}

	@Override
	public void publish(String topic, Object message) {
		ByteString payload = serialize(topic, message);
		String type = MessageTypes.describe(message);
		Runnable send = () -> append(topic, "", type, payload, true);
		if (!this.postponed.postpone(topic, payload.size(), send)) {
			send.run();
		}
	}

	private ByteString serialize(String topic, Object message) {
		checkName(topic);
		byte[] bytes;
		try {
			Objects.requireNonNull(message, "The message is null");
			bytes = (message instanceof byte[] raw) ? raw : this.serializer.serialize(message);
		}
		catch (RuntimeException ex) {
			if (ex instanceof NotAppliedException rejected && rejected.reason() == Reason.LIMIT_EXCEEDED) {
				throw tooLarge(topic, "more than 4 MB");
			}
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"The message for topic '%s' was not published because it cannot be serialized. Cause: %s"
						.formatted(topic, ex.getMessage()),
					ex);
		}
		checkSize(topic, bytes.length);
		return (message instanceof byte[]) ? ByteString.copyFrom(bytes) : UnsafeByteOperations.unsafeWrap(bytes);
	}

	private static void checkName(String topic) {
		// An unpaired surrogate would reach other instances as a question mark.
		if (topic.isEmpty() || topic.length() > MAX_NAME_LENGTH || topic.startsWith(RESERVED)
				|| topic.contains(LostNames.END)
				|| topic.codePoints().anyMatch((point) -> Character.getType(point) == Character.SURROGATE)) {
			throw new IllegalArgumentException(
					"The topic name '%s' must consist of 1 to %s valid Unicode characters other than U+0000 and must not start with '%s'"
						.formatted(topic.substring(0, Math.min(topic.length(), MAX_NAME_LENGTH + 1)), MAX_NAME_LENGTH,
								RESERVED));
		}
	}

	private void checkSize(String topic, int bytes) {
		if (bytes > maxMessageBytes()) {
			throw tooLarge(topic, bytes + " bytes");
		}
	}

	private NotAppliedException tooLarge(String topic, String size) {
		return new NotAppliedException(Reason.LIMIT_EXCEEDED,
				("The message for topic '%s' was not published because its size of %s exceeds the limit of "
						+ "%s bytes. The limit is a quarter of submarine.cluster.topics.buffer-size, and at most 4 MB.")
					.formatted(topic, size, maxMessageBytes()),
				null);
	}

	public int maxMessageBytes() {
		return (int) Math.min(this.bufferBytes / 4, TopicLog.MAX_PAYLOAD_BYTES);
	}

	/**
	 * Publishes a payload immediately, even inside a transaction.
	 * @throws NotAppliedException if the payload is too large or the client has stopped
	 */
	public void publishBytes(String topic, ByteString payload) {
		publishBytes(topic, "", payload);
	}

	/** Publishes a payload to a {@linkplain #publishToOthers destination} of a topic. */
	public void publishBytes(String topic, String destination, ByteString payload) {
		append(topic, LostNames.truncate(destination), "", payload, true);
	}

	/**
	 * Variant of {@link #publishBytes} that omits the subscribers on this instance.
	 * @param destination a subdivision of the topic that has a separate share of each
	 * buffer and separate gaps, or an empty string
	 */
	public void publishToOthers(String topic, String destination, ByteString payload) {
		append(topic, LostNames.truncate(destination), "", payload, false);
	}

	/** Reports a gap to the other instances in place of a message that cannot be sent. */
	public void publishLoss(String topic, String destination) {
		String name = topic + LostNames.END + destination + LostNames.END;
		synchronized (this.log) {
			long number = ++this.sequence;
			add(TopicItem.newBuilder()
				.setPublisher(this.publisher)
				.setFirstSequence(number)
				.setSequence(number)
				.addLosses(TopicLoss.newBuilder().setPrefix(name).setSequence(number))
				.build(), false);
		}
		send();
	}

	private void append(String topic, String destination, String type, ByteString payload, boolean local) {
		checkSize(topic, payload.size());
		synchronized (this.log) {
			if (this.stopped) {
				throw new NotAppliedException(Reason.SERVER_UNAVAILABLE,
						"The message for topic '%s' was not published because the cluster client is not running"
							.formatted(topic),
						null);
			}
			boolean sessionEvent = HttpSessionEvent.isTopic(topic);
			TopicItem item = TopicItem.newBuilder()
				.setPublisher(this.publisher)
				.setSessionEvent(sessionEvent)
				.setSequence(sessionEvent ? ++this.sessionEventSequence : ++this.sequence)
				.setTopic(topic)
				.setDestination(destination)
				.setType(type)
				.setPayload(payload)
				.build();
			add(item, local);
		}
		send();
	}

	@GuardedBy("log")
	private void add(TopicItem item, boolean local) {
		this.log.add(item, now());
		// The log's lock ensures that local and remote subscribers see the same order.
		this.receiver.published(item, local);
		activate();
	}

	private void send() {
		TopicSender current = this.sender;
		if (current != null) {
			current.published();
		}
		this.firstUse.complete(null);
	}

	@Override
	public <T> TopicSubscription subscribe(String topic, Class<T> type, TopicListener<T> listener) {
		checkName(topic);
		Objects.requireNonNull(type, "'type' must not be null");
		Objects.requireNonNull(listener, "'listener' must not be null");
		if (subscriptions() >= MAX_SUBSCRIPTIONS) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"Could not subscribe to topic '%s' because this instance has reached the limit of %s subscriptions. Close those that are no longer needed."
						.formatted(topic, MAX_SUBSCRIPTIONS),
					null);
		}
		return open(topic, (item) -> deserialize(item, type), listener::onMessage, (lost) -> listener.onGap(),
				this.executor);
	}

	@SuppressWarnings("unchecked") // Class.cast would reject a primitive type.
	private <T> T deserialize(TopicItem item, Class<T> type) {
		byte[] bytes = item.getPayload().toByteArray();
		Object message = (type == byte[].class) ? bytes
				: UnreadableValueException.guard(() -> this.serializer.deserialize(bytes, type));
		MessageTypes.check(item.getType(), message);
		return (T) message;
	}

	/**
	 * Subscribes to the raw payloads of one of the library's topics. The listener has a
	 * dedicated thread, so that no other listener can block it.
	 */
	public TopicSubscription subscribeBytes(String topic, TopicListener<ByteString> listener) {
		return subscribeBytes(topic, listener::onMessage, (lost) -> listener.onGap());
	}

	/**
	 * Subscribes to one of the library's topics whose messages have destinations.
	 * @param onGap receives the prefixes of the destinations that may have lost messages.
	 * A complete destination is followed by {@link LostNames#END}
	 */
	public TopicSubscription subscribeBytes(String topic, Consumer<ByteString> onMessage,
			Consumer<List<String>> onGap) {
		return open(topic, TopicItem::getPayload, onMessage, onGap, this.scheduler.newPool("cluster-topic", 1));
	}

	private <T> TopicSubscription open(String topic, Function<TopicItem, T> decoder, Consumer<T> onMessage,
			Consumer<List<String>> onGap, Executor executor) {
		QueuedSubscription subscription = new QueuedSubscription(topic, now(), this.bufferBytes, executor,
				new Delivery<>(this, topic, decoder, onMessage, onGap, new LogLimiter()));
		this.receiver.add(subscription);
		synchronized (this.log) {
			activate();
		}
		this.firstUse.complete(null);
		return () -> {
			subscription.close();
			this.receiver.remove(subscription);
		};
	}

	@Override
	public ClusterTopics immediately() {
		return new Immediate();
	}

	@GuardedBy("log")
	private void activate() {
		this.used = true;
		if (this.sender == null && this.transport != null) {
			TopicSender created = new TopicSender(this.log, this.transport, this.scheduler.newRandom(),
					this.receiver::receive);
			this.sender = created;
			created.start();
		}
	}

	@Override
	public void started(TopicTransport transport) {
		synchronized (this.log) {
			this.transport = transport;
			this.stopped = false;
			choosePublisher();
			this.receiver.connect(transport, this.publisher);
			if (this.used) {
				activate();
			}
		}
	}

	@Override
	public void serversChanged() {
		TopicSender current = this.sender;
		if (current != null) {
			current.updateServers(List.of());
			this.receiver.updateStream();
		}
	}

	@Override
	public void dataReplaced() {
		this.receiver.gap((topic) -> true, now());
	}

	@Override
	public void stopping() {
		this.postponed.flush();
		synchronized (this.log) {
			this.stopped = true;
			this.transport = null;
		}
		this.receiver.connect(null, 0);
		TopicSender last = this.sender;
		if (last == null) {
			return;
		}
		Callbacks.await(last.flush(), FLUSH_TIMEOUT,
				(ex) -> logger.debug("Not every server has confirmed the last topic messages before shutdown", ex));
		this.sender = null;
		if (!last.isAcknowledged()) {
			logger.warn("This instance is shutting down although no server has confirmed its last topic messages. "
					+ "Subscribers on other instances may miss these messages without being notified.");
		}
	}

	private long now() {
		return this.scheduler.clock().nanoTime();
	}

	/** Runs a task once this instance has published or subscribed. */
	public void whenUsed(Runnable task) {
		var _ = this.firstUse.thenRun(task).exceptionally((failure) -> {
			logger.warn("Failed to set up the monitoring of topics. Messages are still delivered.", failure);
			return null;
		});
	}

	public long published() {
		synchronized (this.log) {
			return this.log.end();
		}
	}

	public long delivered() {
		return this.delivered.sum();
	}

	public long gaps() {
		return this.gaps.sum();
	}

	public long failures() {
		return this.failures.sum();
	}

	public int subscriptions() {
		return this.receiver.size();
	}

	/** Calls the listener of one subscription. Calls never overlap. */
	private record Delivery<T>(Topics topics, String topic, Function<TopicItem, T> decoder, Consumer<T> onMessage,
			Consumer<List<String>> onGap, LogLimiter failureMessage) implements Consumer<TopicItem> {

		@Override
		public void accept(TopicItem item) {
			try {
				T message = TopicLog.isMarker(item) ? null : decode(item);
				if (message != null) {
					this.topics.delivered.increment();
					this.onMessage.accept(message);
				}
				else {
					this.topics.gaps.increment();
					this.onGap.accept(TopicLog.losses(item).stream().map(TopicLoss::getPrefix).toList());
				}
			}
			catch (Exception ex) {
				failed("threw an exception. The call is not retried", ex);
			}
		}

		private @Nullable T decode(TopicItem item) {
			try {
				return this.decoder.apply(item);
			}
			catch (RuntimeException ex) {
				failed("missed a message that cannot be deserialized to the subscribed type", ex);
				return null;
			}
		}

		private void failed(String what, Exception failure) {
			this.topics.failures.increment();
			if (this.failureMessage.atMostEvery(ERROR_INTERVAL, this.topics.now())) {
				logger.error("A listener of topic '{}' {}. Further failures of this listener are only counted during "
						+ "the next minute.", this.topic, what, failure);
			}
		}

	}

	private final class Immediate implements ClusterTopics {

		@Override
		public void publish(String topic, Object message) {
			ByteString payload = serialize(topic, message);
			append(topic, "", MessageTypes.describe(message), payload, true);
		}

		@Override
		public <T> TopicSubscription subscribe(String topic, Class<T> type, TopicListener<T> listener) {
			return Topics.this.subscribe(topic, type, listener);
		}

		@Override
		public ClusterTopics immediately() {
			return this;
		}

	}

}
