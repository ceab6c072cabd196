package io.submarine.cluster.internal.server.liveness;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.KeepAliveBatch;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.StatusQuery;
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
 * interfere with the election. Requests can arrive on any thread, and a single thread
 * calls {@link #tick}.
 */
final class HeartbeatRelay {

	private static final int TIMEOUT_MILLIS = 1000;

	/**
	 * How long to wait for a response before probing the leader over a new connection.
	 * The server's timeout extension is added to this time.
	 */
	private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(2L * TIMEOUT_MILLIS);

	private final ServerAddress self;

	private final Supplier<@Nullable ServerAddress> leader;

	private final Consumer<PendingKeepAlive> heartbeats;

	private final Function<ServerAddress, Connection> connect;

	private final Clock clock;

	private final TimeoutExtension extension;

	private final Queue<PendingKeepAlive> waiting = new ConcurrentLinkedQueue<>();

	/**
	 * The connection to the leader. The cluster port closes it at shutdown.
	 */
	private @Nullable Connection connection;

	/**
	 * The value of {@link #answers} when the connection was opened.
	 */
	private long answersAtConnect;

	private long lastId;

	/**
	 * Whether a request has been sent to the current leader and no response has been
	 * received since.
	 */
	private volatile boolean unanswered;

	/**
	 * The time at which {@link #unanswered} became {@code true} or the last probe was
	 * sent, whichever is later.
	 */
	private long probedNanos;

	private final AtomicLong answers = new AtomicLong();

	/**
	 * Creates a relay that forwards requests to the current leader.
	 * @param heartbeats handles the requests that are still queued when this server
	 * becomes the leader itself
	 */
	HeartbeatRelay(ServerAddress self, Supplier<@Nullable ServerAddress> leader, Consumer<PendingKeepAlive> heartbeats,
			Function<ServerAddress, Connection> connect, TimeoutExtension extension, Clock clock) {
		this.self = self;
		this.leader = leader;
		this.heartbeats = heartbeats;
		this.connect = connect;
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
			send(connectTo(present));
		}
	}

	/**
	 * Sends a status query to an unresponsive leader over a new connection, which
	 * resolves the leader's host name again. A dedicated probe is needed because all
	 * clients may have disconnected, in which case no relayed request would reveal that
	 * the leader is responding again.
	 * <p>
	 * A connection that has never delivered a response is kept. The transport is still
	 * connecting, and a handshake with a busy leader would never finish if each probe
	 * restarted it.
	 */
	private void probe(ServerAddress server, long nowNanos) {
		this.probedNanos = nowNanos;
		if (this.answers.get() != this.answersAtConnect) {
			close();
		}
		connectTo(server).call(CallRequest.newBuilder()
			.setId(++this.lastId)
			.setTimeoutMillis(TIMEOUT_MILLIS)
			.setStatus(StatusQuery.getDefaultInstance())
			.build(), new ReplyReceiver() {

				@Override
				public void onReply(CallReply reply) {
					answered();
				}

				@Override
				public void onFailure(LinkException failure) {
					// Ignore the failure, because a later tick sends another probe.
				}

			});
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
	 * Sends the requests that are currently queued. A request that fails and is queued
	 * again during this call is not resent until the next tick.
	 */
	private void send(Connection to) {
		for (int left = this.waiting.size(); left > 0;) {
			KeepAliveBatch<PendingKeepAlive> packed = KeepAliveBatch.from(this.waiting, PendingKeepAlive::request);
			left -= Math.max(1, packed.callers().size());
			to.call(CallRequest.newBuilder()
				.setId(++this.lastId)
				.setTimeoutMillis(TIMEOUT_MILLIS)
				.setKeepAlive(packed.message().setRelayed(true))
				.build(), new LeaderReply(packed));
		}
	}

	private Connection connectTo(ServerAddress server) {
		Connection present = this.connection;
		if (present == null || !present.address().equals(server)) {
			close();
			this.answersAtConnect = this.answers.get();
			present = this.connect.apply(server);
			this.connection = present;
		}
		return present;
	}

	/**
	 * Closes the connection to the leader. Requests that are in flight are queued again
	 * for the next tick.
	 */
	private void close() {
		Connection last = this.connection;
		this.connection = null;
		if (last != null) {
			last.close();
		}
	}

	private final class LeaderReply implements ReplyReceiver {

		private final KeepAliveBatch<PendingKeepAlive> packed;

		LeaderReply(KeepAliveBatch<PendingKeepAlive> packed) {
			this.packed = packed;
		}

		@Override
		public void onReply(CallReply reply) {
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
