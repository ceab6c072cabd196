package io.submarine.cluster.internal.topic;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.submarine.cluster.internal.client.TopicTransport;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicPublish;
import io.submarine.cluster.internal.protocol.TopicPublishReply;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends the messages of this instance to every server, with one request in flight per
 * server. A new sender is created each time the client starts. All state is guarded by
 * the monitor of the log, which is never held during a call to a server.
 */
final class TopicSender {

	private static final Logger logger = Loggers.get(TopicSender.class);

	private static final long TICK = Duration.ofSeconds(1).toNanos();

	/** The probe interval while there are no messages that a restarted relay needs. */
	private static final long IDLE_TICK = Duration.ofSeconds(5).toNanos();

	private static final int TIMEOUT_MILLIS = 2000;

	private final TopicLog log;

	private final TopicTransport transport;

	private final Loop loop;

	private final RandomGenerator random;

	private final Consumer<List<TopicItem>> expired;

	private volatile List<Destination> destinations = List.of();

	private final CompletableFuture<@Nullable Void> flushed = new CompletableFuture<>();

	private boolean flushing;

	private final Ticker ticker;

	private boolean ticked;

	/** The highest cursor that any server has acknowledged. */
	private long acknowledged;

	private final LogLimiter lossWarning = new LogLimiter();

	TopicSender(TopicLog log, TopicTransport transport, RandomGenerator random, Consumer<List<TopicItem>> expired) {
		this.log = log;
		this.transport = transport;
		this.loop = transport.loop();
		this.ticker = new Ticker(this.loop, TICK, IDLE_TICK);
		this.random = random;
		this.expired = expired;
	}

	void start() {
		this.ticker.start(List.of(this::tick));
	}

	/**
	 * Sends a message that has been added to the log, and probes frequently until it
	 * expires.
	 */
	void published() {
		send();
		this.ticker.tickSoon();
	}

	private long tick() {
		boolean lost;
		boolean idle;
		synchronized (this.log) {
			this.log.expire(this.loop.clock().nanoTime());
			idle = this.log.isEmpty();
			this.destinations.forEach((destination) -> destination.probe = true);
			lost = this.ticked && this.acknowledged < this.log.droppedEnd();
			this.ticked = true;
		}
		if (!lost) {
			this.lossWarning.reset();
		}
		else if (this.lossWarning.once()) {
			logger.warn("Topic messages were dropped before any server had received them, because the servers are "
					+ "unreachable or the messages are published too quickly. Subscribers on other instances will be "
					+ "notified of a gap. To absorb larger bursts, increase submarine.cluster.topics.buffer-size.");
		}
		updateServers(List.of());
		return idle ? IDLE_TICK : TICK;
	}

	/** Must be called on the loop. */
	void updateServers(List<String> reported) {
		Map<TopicTransport.Server, Destination> known = new HashMap<>();
		this.destinations.forEach((destination) -> known.put(destination.server, destination));
		this.destinations = this.transport.servers(reported)
			.stream()
			.map((server) -> known.computeIfAbsent(server, Destination::new))
			.toList();
		send();
	}

	/** Sends the pending messages to each server that has no request in flight. */
	void send() {
		this.destinations.forEach(Destination::send);
	}

	/**
	 * Returns a future that completes when every reachable server has received all
	 * messages.
	 */
	Future<?> flush() {
		synchronized (this.log) {
			this.flushing = true;
			this.destinations.forEach(Destination::retryEarly);
			checkFlushed();
		}
		return this.flushed;
	}

	private void checkFlushed() {
		if (this.flushing && (this.log.isEmpty()
				|| (isAcknowledged() && this.destinations.stream().allMatch(Destination::isSettled)))) {
			this.flushed.complete(null);
		}
	}

	/** Returns whether at least one server has received the last message. */
	boolean isAcknowledged() {
		synchronized (this.log) {
			return this.acknowledged == this.log.end();
		}
	}

	private final class Destination implements ReplyReceiver {

		private final TopicTransport.Server server;

		private final TopicLog log = TopicSender.this.log;

		private final Loop loop = TopicSender.this.loop;

		private final BackOff backOff = new BackOff(Duration.ofSeconds(1), TopicSender.this.random);

		private long relay;

		private List<String> servers = List.of();

		private long cursor;

		/** The cursor after the request in flight. */
		private long next;

		/** Whether a request is in flight or {@link #resume} is scheduled. */
		private boolean busy;

		/** Whether the next request must be a probe. */
		private boolean probe = true;

		private boolean failing;

		private boolean backingOff;

		Destination(TopicTransport.Server server) {
			this.server = server;
		}

		boolean isSettled() {
			return this.failing || (!this.busy && this.cursor == this.log.end());
		}

		void send() {
			TopicPublish.Builder request;
			synchronized (this.log) {
				if (this.busy || (!this.probe && this.cursor == this.log.end())) {
					return;
				}
				request = TopicPublish.newBuilder().setRelay(this.relay);
				this.next = this.probe ? this.cursor
						: this.log.read(this.cursor, this.loop.clock().nanoTime(), request::addItems);
				this.probe = false;
				this.busy = true;
			}
			try {
				this.server.call(CallRequest.newBuilder().setTimeoutMillis(TIMEOUT_MILLIS).setTopicPublish(request),
						this);
			}
			catch (RuntimeException | Error ex) {
				// Without a retry, this destination would remain busy forever.
				retry(ex.toString());
				throw ex;
			}
		}

		@Override
		public void onReply(CallReply response) {
			if (!response.hasTopicPublish()) {
				retry(response.getRefusal().getMessage());
				return;
			}
			TopicPublishReply reply = response.getTopicPublish();
			this.backOff.succeeded();
			synchronized (this.log) {
				// A restarted relay has ignored the request and needs the whole buffer.
				this.cursor = (reply.getRelay() == this.relay) ? this.next : 0;
				this.relay = reply.getRelay();
				this.failing = false;
				TopicSender.this.acknowledged = Math.max(TopicSender.this.acknowledged, this.cursor);
				List<String> reported = this.servers.equals(reply.getServersList()) ? List.of()
						: reply.getServersList();
				this.servers = reply.getServersList();
				this.busy = this.probe || this.cursor < this.log.end() || !reported.isEmpty();
				if (this.busy) {
					// The local server responds on the publishing thread, which must not
					// be kept busy with the messages of other threads.
					this.loop.execute(() -> resume(reported));
				}
				checkFlushed();
			}
			if (reply.getExpiredCount() > 0) {
				TopicSender.this.expired.accept(reply.getExpiredList());
			}
		}

		@Override
		public void onFailure(LinkException failure) {
			retry(failure.getMessage());
		}

		private void retry(@Nullable String reason) {
			logger.debug("Failed to send topic messages to server {}. Cause: {}", this.server, reason);
			synchronized (this.log) {
				this.failing = true;
				this.probe = true;
				this.backingOff = true;
				this.loop.schedule(this::endBackOff, this.backOff.pause(this.loop.clock().nanoTime()));
				checkFlushed();
			}
		}

		/**
		 * Makes another attempt before a shutdown, because the server may have recovered.
		 */
		void retryEarly() {
			if (this.backingOff) {
				this.failing = false;
				this.loop.execute(this::endBackOff);
			}
		}

		private void endBackOff() {
			synchronized (this.log) {
				if (!this.backingOff) {
					return;
				}
				this.backingOff = false;
			}
			resume(List.of());
		}

		private void resume(List<String> reported) {
			try {
				if (!reported.isEmpty()) {
					updateServers(reported);
				}
			}
			finally {
				synchronized (this.log) {
					this.busy = false;
					checkFlushed();
				}
			}
			if (TopicSender.this.destinations.contains(this)) {
				send();
			}
		}

	}

}
