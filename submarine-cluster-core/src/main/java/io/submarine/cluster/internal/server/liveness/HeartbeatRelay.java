package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAliveBatch;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the keep-alive requests of this server's clients to the leader. All requests
 * that have arrived since the last tick are combined into one message, so the leader
 * receives only a few messages per second from each server, regardless of the number of
 * clients.
 * <p>
 * While no leader is known, each request is held for up to half of its caller's timeout.
 * If requests were rejected immediately, thousands of clients would retry them and
 * interfere with the election. This class is thread-safe.
 */
final class HeartbeatRelay {

	/**
	 * How long a message waits for its response. Clients retry much sooner, but a late
	 * response can still save a lock.
	 */
	private static final int TIMEOUT_MILLIS = 6000;

	/**
	 * How long to wait for a response before probing the leader. The server's timeout
	 * extension is added to this time.
	 */
	private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(2);

	private final ServerAddress self;

	private final Supplier<@Nullable ServerAddress> leader;

	private final Consumer<PendingKeepAlive> heartbeats;

	private final Sender sender;

	private final Clock clock;

	private final TimeoutExtension extension;

	private final Queue<PendingKeepAlive> waiting = new ConcurrentLinkedQueue<>();

	private final Queue<LeaderReply> inFlight = new ConcurrentLinkedQueue<>();

	private final AtomicLong lastId = new AtomicLong();

	/**
	 * Whether a request has been sent to the current leader and no response has been
	 * received since.
	 */
	private volatile boolean unanswered;

	/**
	 * The time at which {@link #unanswered} became {@code true} or the last probe was
	 * sent, whichever is later.
	 */
	private volatile long probedNanos;

	private final AtomicLong answers = new AtomicLong();

	/**
	 * Creates a relay that forwards requests to the current leader.
	 * @param heartbeats handles the requests that are still queued when this server
	 * becomes the leader itself
	 */
	HeartbeatRelay(ServerAddress self, Supplier<@Nullable ServerAddress> leader, Consumer<PendingKeepAlive> heartbeats,
			Sender sender, TimeoutExtension extension, Clock clock) {
		this.self = self;
		this.leader = leader;
		this.heartbeats = heartbeats;
		this.sender = sender;
		this.clock = clock;
		this.extension = extension;
	}

	void take(PendingKeepAlive request) {
		this.waiting.add(request);
	}

	boolean isEmpty() {
		return this.waiting.isEmpty();
	}

	boolean isUnanswered() {
		return this.unanswered;
	}

	long answers() {
		return this.answers.get();
	}

	/**
	 * Sends the queued requests to the leader, if a leader is known.
	 */
	void tick(long nowNanos) {
		ServerAddress present = this.leader.get();
		for (LeaderReply awaited : this.inFlight) {
			// A former leader that is paused or partitioned would not respond in time.
			if (present != null && !present.equals(awaited.server)) {
				awaited.onFailure(new LinkException("the leader was replaced before it responded", true, null));
			}
		}
		if (present == null || present.equals(this.self)) {
			this.unanswered = false;
		}
		else if (this.unanswered && nowNanos - this.probedNanos > PROBE_NANOS + this.extension.nanos()) {
			probe(present, nowNanos);
		}
		if (this.waiting.isEmpty()) {
			return;
		}
		if (present == null) {
			PendingKeepAlive.takeAll(this.waiting)
				.forEach((request) -> retry(request, RequestRefusals.noQuorum("no leader is known"), nowNanos));
		}
		else if (present.equals(this.self)) {
			PendingKeepAlive.takeAll(this.waiting).forEach(this.heartbeats);
		}
		else {
			if (!this.unanswered) {
				this.probedNanos = nowNanos;
				this.unanswered = true;
			}
			// A request that fails and is queued again is not resent until the next tick.
			Queue<PendingKeepAlive> requests = new ArrayDeque<>(PendingKeepAlive.takeAll(this.waiting));
			while (!requests.isEmpty()) {
				send(present, requests);
			}
		}
	}

	/**
	 * Sends an empty message to an unresponsive leader. All clients may have
	 * disconnected, in which case no relayed request would reveal that the leader is
	 * responding again.
	 */
	private void probe(ServerAddress server, long nowNanos) {
		this.probedNanos = nowNanos;
		send(server, new ArrayDeque<>());
	}

	private void answered() {
		this.answers.incrementAndGet();
		this.unanswered = false;
	}

	/**
	 * Queues the request for the next tick, by which time there may be a new leader.
	 * Rejects the request instead if its deadline has passed.
	 */
	private void retry(PendingKeepAlive request, Refusal refusal, long nowNanos) {
		if (nowNanos - request.deadlineNanos() < 0) {
			this.waiting.add(request);
		}
		else {
			request.refuse(refusal);
		}
	}

	/**
	 * Removes as many requests from the queue as fit into one message, and sends them.
	 */
	private void send(ServerAddress server, Queue<PendingKeepAlive> requests) {
		KeepAliveBatch<PendingKeepAlive> packed = KeepAliveBatch.from(requests, PendingKeepAlive::request);
		LeaderReply reply = new LeaderReply(server, packed);
		this.inFlight.add(reply);
		this.sender.send(server,
				CallRequest.newBuilder()
					.setId(this.lastId.incrementAndGet())
					.setTimeoutMillis(TIMEOUT_MILLIS)
					.setKeepAlive(packed.message().setRelayed(true))
					.build(),
				reply);
	}

	/**
	 * Sends a message to another server without blocking.
	 */
	@FunctionalInterface
	interface Sender {

		void send(ServerAddress server, CallRequest request, ReplyReceiver receiver);

	}

	private final class LeaderReply implements ReplyReceiver {

		private final KeepAliveBatch<PendingKeepAlive> packed;

		private final ServerAddress server;

		LeaderReply(ServerAddress server, KeepAliveBatch<PendingKeepAlive> packed) {
			this.server = server;
			this.packed = packed;
		}

		@Override
		public void onReply(CallReply reply) {
			if (!HeartbeatRelay.this.inFlight.remove(this)) {
				return;
			}
			answered();
			List<KeepAliveReply> replies = reply.hasKeepAlive() ? this.packed.split(reply.getKeepAlive()) : null;
			if (replies == null) {
				failed(reply.getRefusal(), false);
				return;
			}
			for (int i = 0; i < replies.size(); i++) {
				this.packed.callers().get(i).complete(replies.get(i));
			}
		}

		@Override
		public void onFailure(LinkException failure) {
			if (!HeartbeatRelay.this.inFlight.remove(this)) {
				return;
			}
			failed(RequestRefusals.noQuorum(
					"this server could not forward the keep-alive request to the leader: " + failure.getMessage()),
					failure.sent());
		}

		private void failed(Refusal refusal, boolean inDoubt) {
			this.packed.callers()
				.forEach((caller) -> retry(inDoubt ? caller.putInDoubt() : caller, refusal,
						HeartbeatRelay.this.clock.nanoTime()));
		}

	}

}
