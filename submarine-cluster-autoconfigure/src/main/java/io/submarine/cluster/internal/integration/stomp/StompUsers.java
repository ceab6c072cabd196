package io.submarine.cluster.internal.integration.stomp;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.integration.stomp.UserRegistryPostProcessor.ClusterUserRegistry;
import io.submarine.cluster.internal.protocol.StompUsersPart;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.topic.TopicSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.broker.BrokerAvailabilityEvent;
import org.springframework.messaging.simp.user.UserRegistryMessageHandler;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.web.socket.messaging.AbstractSubProtocolEvent;

/**
 * Exchanges the lists of connected users between the instances. Spring's
 * {@link UserRegistryMessageHandler} creates and applies the lists, and this class
 * transports them on a dedicated topic. The lists never pass through the broker, so a
 * browser can neither subscribe to them nor forge them.
 * <p>
 * An instance sends its list soon after a change, and repeats it periodically. It sends
 * an empty list when it stops, and the list of an instance that has crashed expires.
 * Thread-safe.
 */
final class StompUsers implements ApplicationListener<AbstractSubProtocolEvent>, SmartLifecycle, AutoCloseable {

	private static final Logger logger = Loggers.get(StompBridge.class);

	private static final Duration PERIOD = Duration.ofSeconds(10);

	/** Tolerates the loss of one list. */
	private static final Duration EXPIRY = Duration.ofSeconds(25);

	private static final Duration MIN_DELAY = Duration.ofMillis(500);

	private static final int MAX_PART_BYTES = 64 * 1024;

	private final RateLimitedLog log = new RateLimitedLog(logger);

	private final Scheduler scheduler;

	private final Executor executor;

	private final long id;

	private final Duration expiry;

	/** Keeps a list that is being sent from overtaking the empty list of a shutdown. */
	private final Object sending = new Object();

	private volatile boolean stopped;

	@GuardedBy("this")
	private final Map<Long, Sender> senders = new HashMap<>();

	@GuardedBy("this")
	private @Nullable Started started;

	@GuardedBy("this")
	private Loop.Task timer = Loop.Task.DROPPED;

	@GuardedBy("this")
	private boolean changed;

	@GuardedBy("this")
	private long lists;

	@GuardedBy("this")
	private boolean wasEmpty;

	StompUsers(Scheduler scheduler) {
		this(scheduler, EXPIRY);
	}

	/**
	 * Creates an instance with another expiry, which Spring measures with the system
	 * clock.
	 */
	StompUsers(Scheduler scheduler, Duration expiry) {
		this.expiry = expiry;
		this.scheduler = scheduler;
		this.executor = scheduler.newPool("cluster-stomp", 1);
		this.id = scheduler.newRandom().nextLong();
	}

	synchronized void start(Topics topics, String namespace, ClusterUserRegistry registry) {
		String topic = "_cluster/users/" + namespace;
		SimpMessagingTemplate template = new SimpMessagingTemplate((message, timeout) -> {
			byte[] json = (byte[]) message.getPayload();
			synchronized (this.sending) {
				publish(topics, topic, this.stopped ? withoutUsers(json) : json,
						this.stopped || registry.local.getUserCount() == 0);
			}
			return true;
		});
		template.setMessageConverter(new JacksonJsonMessageConverter());
		TaskCapture capture = new TaskCapture();
		UserRegistryMessageHandler handler = new UserRegistryMessageHandler(registry, template, topic, capture);
		handler.setRegistryExpirationPeriod(this.expiry.toMillis());
		handler.onApplicationEvent(new BrokerAvailabilityEvent(true, this));
		// A gap needs no handling, because the lists are repeated.
		this.started = new Started(registry, Objects.requireNonNull(capture.task),
				topics.subscribeBytes(topic, (payload) -> onMessage(payload, handler), (lost) -> {
				}));
		broadcastSoon();
	}

	@Override
	public void onApplicationEvent(AbstractSubProtocolEvent event) {
		if (event.getUser() != null) {
			broadcastSoon();
		}
	}

	/**
	 * Combines the changes of a short period. That period grows by a millisecond for each
	 * user, because every broadcast contains all users. With several thousand users, the
	 * periodic broadcast is the only one.
	 */
	private synchronized void broadcastSoon() {
		if (this.started != null && !this.changed) {
			this.changed = true;
			Duration delay = MIN_DELAY.plusMillis(this.started.registry().local.getUserCount());
			if (delay.compareTo(PERIOD.dividedBy(2)) <= 0 || this.lists == 0) {
				broadcastAfter(delay);
			}
		}
	}

	private synchronized void broadcastAfter(Duration delay) {
		this.timer.cancel();
		this.timer = this.scheduler.schedule(this::broadcast, delay, this.executor);
	}

	private void broadcast() {
		Runnable task;
		synchronized (this) {
			if (this.started == null) {
				return;
			}
			task = this.started.broadcast();
			this.changed = false;
			broadcastAfter(PERIOD);
			long now = this.scheduler.clock().nanoTime();
			this.senders.values().removeIf((sender) -> now - sender.heardAt > EXPIRY.toNanos());
		}
		task.run();
	}

	private void publish(Topics topics, String topic, byte[] json, boolean empty) {
		long list = nextList(empty);
		if (list == 0) {
			return;
		}
		ByteString content = compress(json);
		if (content.size() > topics.maxMessageBytes()) {
			// Browsers choose the number and the length of their subscriptions, so one
			// user could otherwise prevent the delivery of the whole list.
			this.log
				.warn(("The list of the STOMP users of this instance takes %s bytes, which is more than a quarter of "
						+ "submarine.cluster.topics.buffer-size. Other instances list these users without their subscriptions.")
					.formatted(content.size()));
			content = compress(withoutSubscriptions(json));
		}
		int size = Math.min(MAX_PART_BYTES, topics.maxMessageBytes() / 2);
		StompUsersPart.Builder part = StompUsersPart.newBuilder().setSender(this.id).setList(list);
		try {
			for (int from = 0; from < content.size(); from += size) {
				int to = Math.min(content.size(), from + size);
				part.setIndex(from / size).setLast(to == content.size()).setContent(content.substring(from, to));
				topics.publishToOthers(topic, "", part.build().toByteString());
			}
		}
		catch (NotAppliedException ex) {
			logger.debug("The STOMP users were not announced because the cluster client has stopped", ex);
		}
	}

	/**
	 * Returns the number of the next list, or 0 for an empty list that follows an empty
	 * list, so that an instance without users causes no traffic. The first list is always
	 * sent, because it prompts the other instances to respond.
	 */
	private synchronized long nextList(boolean empty) {
		boolean needed = !(empty && this.wasEmpty);
		this.wasEmpty = empty;
		return needed ? ++this.lists : 0;
	}

	private static byte[] withoutUsers(byte[] json) {
		ObjectNode list = (ObjectNode) JsonMapper.shared().readTree(json);
		list.putObject("userMap");
		return JsonMapper.shared().writeValueAsBytes(list);
	}

	private static byte[] withoutSubscriptions(byte[] json) {
		JsonNode list = JsonMapper.shared().readTree(json);
		for (JsonNode user : list.path("userMap")) {
			user.path("sessions").forEach((session) -> ((ObjectNode) session).putArray("subscriptions"));
		}
		return JsonMapper.shared().writeValueAsBytes(list);
	}

	private static ByteString compress(byte[] json) {
		ByteString.Output compressed = ByteString.newOutput();
		try (OutputStream out = new GZIPOutputStream(compressed)) {
			out.write(json);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return compressed.toByteString();
	}

	private void onMessage(ByteString payload, UserRegistryMessageHandler handler) {
		try {
			ByteString list = append(StompUsersPart.parseFrom(payload));
			if (list != null) {
				try (InputStream in = new GZIPInputStream(list.newInput())) {
					handler.handleMessage(MessageBuilder.withPayload(in.readAllBytes()).build());
				}
			}
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("Another instance has sent a malformed list of STOMP users", ex);
		}
	}

	/**
	 * Returns the list that the given part completes, or null if parts are missing.
	 */
	private synchronized @Nullable ByteString append(StompUsersPart part) {
		Sender sender = this.senders.computeIfAbsent(part.getSender(), (unknown) -> {
			// An instance that has just started needs the users of this instance.
			broadcastSoon();
			return new Sender();
		});
		sender.heardAt = this.scheduler.clock().nanoTime();
		if (part.getIndex() == 0) {
			sender.list = part.getList();
			sender.parts.clear();
		}
		if (part.getList() != sender.list || part.getIndex() != sender.parts.size()) {
			return null;
		}
		sender.parts.add(part.getContent());
		return part.getLast() ? ByteString.copyFrom(sender.parts) : null;
	}

	@Override
	public void start() {
		this.stopped = false;
		broadcastSoon();
	}

	/**
	 * Runs in the first phase of a shutdown, while the cluster still accepts messages.
	 */
	@Override
	public void stop() {
		this.stopped = true;
		broadcast();
	}

	@Override
	public boolean isRunning() {
		return !this.stopped;
	}

	@Override
	public synchronized void close() {
		this.timer.cancel();
		if (this.started != null) {
			this.started.subscription().close();
			this.started = null;
		}
	}

	/**
	 * The state of a bridge that is running.
	 *
	 * @param broadcast sends the local list, and discards the expired lists
	 */
	private record Started(ClusterUserRegistry registry, Runnable broadcast, TopicSubscription subscription) {
	}

	private static final class Sender {

		private final List<ByteString> parts = new ArrayList<>();

		private long list;

		private long heardAt;

	}

	/**
	 * Receives the periodic task of Spring's handler, so that the task can also run after
	 * a change.
	 */
	private static final class TaskCapture extends TaskSchedulerRouter {

		private @Nullable Runnable task;

		@Override
		@SuppressWarnings("NullAway") // The handler accepts null as its future.
		public ScheduledFuture<?> scheduleWithFixedDelay(Runnable periodic, Duration delay) {
			this.task = periodic;
			return null;
		}

	}

}
