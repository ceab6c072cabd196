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
import io.submarine.cluster.internal.concurrent.Clock;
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
import org.jspecify.annotations.Nullable;

/**
 * Sends the keep-alive requests of this server's clients to the leader: all that have
 * arrived since the last tick in one message. So the leader receives a few messages a
 * second from each server, however many clients there are.
 * <p>
 * While no leader is known, requests wait for half of their callers' time. Otherwise
 * thousands of clients would repeat them and disturb the election. Requests arrive on any
 * thread; one thread calls {@link #tick}.
 */
final class HeartbeatRelay {

	private static final int TIMEOUT_MILLIS = 1000;

	/** A leader answers within the timeout, if only with a refusal. */
	private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(2L * TIMEOUT_MILLIS);

	private final ServerAddress self;

	private final Supplier<@Nullable ServerAddress> leader;

	private final Consumer<PendingKeepAlive> heartbeats;

	private final Function<ServerAddress, Connection> connect;

	private final Queue<PendingKeepAlive> waiting = new ConcurrentLinkedQueue<>();

	/** Used by the thread that ticks, and closed by another at the end. */
	private volatile @Nullable Connection connection;

	private long lastId;

	/** Whether nothing was received since the last request to the present leader. */
	private volatile boolean unanswered;

	/** Since when that is so, or when the last probe was sent. */
	private long probedNanos;

	private final AtomicLong answers = new AtomicLong();

	/**
	 * Creates a relay to whichever server leads.
	 * @param heartbeats answers the requests that still wait when this server leads
	 */
	HeartbeatRelay(ServerAddress self, Supplier<@Nullable ServerAddress> leader, Consumer<PendingKeepAlive> heartbeats,
			Function<ServerAddress, Connection> connect) {
		this.self = self;
		this.leader = leader;
		this.heartbeats = heartbeats;
		this.connect = connect;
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

	/** Sends the requests that wait, if a leader is known. */
	void tick(long nowNanos) {
		ServerAddress present = this.leader.get();
		if (present == null || present.equals(this.self)) {
			this.unanswered = false;
		}
		else if (this.unanswered && nowNanos - this.probedNanos > PROBE_NANOS) {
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
	 * Asks a silent leader over a new connection, for which its name is resolved again.
	 * The clients may all have left, so no request of theirs would show that it answers.
	 */
	private void probe(ServerAddress server, long nowNanos) {
		this.probedNanos = nowNanos;
		close();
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
					// The next probe follows.
				}

			});
	}

	private void answered() {
		this.answers.incrementAndGet();
		this.unanswered = false;
	}

	/**
	 * Keeps a request for the next tick, when another server may lead, if it has time
	 * left.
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
	 * Sends what waits now. A request that fails within the call waits for the next tick.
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
			present = this.connect.apply(server);
			this.connection = present;
		}
		return present;
	}

	/** Closes the connection to the leader. Requests in flight wait for the next tick. */
	void close() {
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
			failed(RequestRefusals.noQuorum("the leader does not answer this server: " + failure.getMessage()),
					failure.sent());
		}

		private void failed(Refusal refusal, boolean inDoubt) {
			this.packed.callers()
				.forEach((caller) -> retry(inDoubt ? caller.putInDoubt() : caller, refusal, Clock.SYSTEM.nanoTime()));
		}

	}

}
