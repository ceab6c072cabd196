package io.submarine.cluster.internal.server.read;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicPublish;
import io.submarine.cluster.internal.protocol.TopicPublishReply;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Passes topic messages from publishers to the instances that listen to this server. The
 * relay is independent of Raft and has no thread of its own. Thread-safe. Receivers are
 * never called while the relay's monitor is held.
 */
public final class TopicRelay {

	/**
	 * Up to this many deliveries are made on the thread that received the messages, which
	 * saves a thread switch. More deliveries would occupy a network thread for too long.
	 */
	private static final int MAX_DIRECT_DELIVERIES = 8;

	private final long id;

	private final long created;

	private final TopicLog log;

	private final Clock clock;

	private final Executor executor;

	private final List<ListenerStream> streams = new CopyOnWriteArrayList<>();

	private volatile @Nullable Refusal closed;

	public TopicRelay(long bufferBytes, Scheduler scheduler, Executor executor) {
		this.id = scheduler.newRandom().nextLong() | 1;
		this.log = new TopicLog(bufferBytes);
		this.clock = scheduler.clock();
		this.created = this.clock.nanoTime();
		this.executor = executor;
	}

	public long id() {
		return this.id;
	}

	/**
	 * Handles a batch or a probe.
	 * @param local whether the caller is in this process. The calling thread may then
	 * belong to the application, and is not used to serve streams
	 */
	public TopicPublishReply.Builder publish(TopicPublish request, boolean local) {
		TopicPublishReply.Builder reply = TopicPublishReply.newBuilder().setRelay(this.id);
		if (request.getItemsCount() == 0) {
			synchronized (this) {
				reply.addAllExpired(this.log.expired(this.clock.nanoTime()));
			}
		}
		else if (request.getRelay() == this.id) {
			add(request.getItemsList(),
					!local && this.streams.size() * request.getItemsCount() <= MAX_DIRECT_DELIVERIES);
		}
		return reply;
	}

	/**
	 * Adds a session event that every server derives from the replicated state. All
	 * servers must use the same publisher ID and the same consecutive sequence numbers.
	 */
	public void addPermanent(long publisher, long sequence, String topic, String destination, ByteString payload) {
		add(List.of(TopicItem.newBuilder()
			.setPublisher(publisher)
			.setSequence(sequence)
			.setTopic(topic)
			.setDestination(LostNames.truncate(destination))
			.setPayload(payload)
			.setSessionEvent(true)
			.build()), false);
	}

	/**
	 * Records that this server will not add a permanent publisher's messages up to the
	 * given number, for example because it has loaded a snapshot.
	 * @param wallMillis the leader's system time at or after the last skipped message.
	 * Subscriptions that are younger than both that time and this relay report no gap
	 */
	public void skipPermanent(long publisher, long sequence, long wallMillis) {
		long age = TimeUnit.MILLISECONDS.toNanos(Math.max(0, this.clock.wallMillis() - wallMillis));
		add(List.of(TopicItem.newBuilder()
			.setPublisher(publisher)
			.setSequence(sequence)
			.setSessionEvent(true)
			.setAgeUnknown(true)
			.setAgeNanos(Math.min(age, this.clock.nanoTime() - this.created))
			.build()), false);
	}

	private void add(List<TopicItem> items, boolean direct) {
		synchronized (this) {
			long now = this.clock.nanoTime();
			items.forEach((item) -> this.log.add(item, now));
		}
		for (ListenerStream stream : this.streams) {
			if (items.stream().allMatch((item) -> item.getPublisher() == stream.publisher)) {
				continue;
			}
			if (direct) {
				stream.proceed();
			}
			else {
				stream.signal();
			}
		}
	}

	public StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		ListenerStream stream = new ListenerStream(request.getPublisher(), receiver);
		this.streams.add(stream);
		Refusal refusal = this.closed;
		if (refusal != null) {
			stream.refuse(refusal);
		}
		return stream;
	}

	/** Releases old messages. Must be called at least every few seconds. */
	public synchronized void expire() {
		this.log.expire(this.clock.nanoTime());
	}

	/** Fails the open streams, so that their listeners switch to another server. */
	public void disconnect(Refusal reason) {
		this.streams.forEach((stream) -> stream.refuse(reason));
	}

	/** Fails the open streams and all future streams. */
	public void close() {
		Refusal reason = RequestRefusals.unavailable("this server is stopping");
		this.closed = reason;
		disconnect(reason);
	}

	private final class ListenerStream extends DemandStream<TopicBatch> {

		private final long publisher;

		private long cursor;

		/**
		 * The first batch is sent even if it is empty, because a client abandons a server
		 * whose streams repeatedly fail without delivering anything.
		 */
		private boolean confirmed;

		ListenerStream(long publisher, StreamReceiver<TopicBatch> receiver) {
			super(receiver, TopicRelay.this.executor);
			this.publisher = publisher;
		}

		@Override
		boolean advance() {
			TopicBatch.Builder batch = TopicBatch.newBuilder();
			synchronized (TopicRelay.this) {
				if (this.confirmed && this.cursor == TopicRelay.this.log.end()) {
					return false;
				}
				this.cursor = TopicRelay.this.log.read(this.cursor, TopicRelay.this.clock.nanoTime(), (item) -> {
					if (item.getPublisher() != this.publisher) {
						batch.addItems(item);
					}
				});
			}
			if (!this.confirmed || batch.getItemsCount() > 0) {
				this.confirmed = true;
				send(batch.build());
			}
			return true;
		}

		@Override
		void closed() {
			TopicRelay.this.streams.remove(this);
		}

	}

}
