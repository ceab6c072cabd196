package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import org.jspecify.annotations.Nullable;

/**
 * Sends queries to servers and retries them until they get a response or time out. A
 * linearizable query is sent to the leader, which can respond fastest, unless the client
 * is using the local server. Its first attempt is a {@link ShortRead} if a follower is
 * available for that. A query that fails or gets no timely response is retried on another
 * server. When a new leader is found, all pending queries start over, because they may be
 * waiting for the old leader.
 */
final class Reads {

	/**
	 * How long the first attempt waits for a response before the query is retried. The
	 * wait doubles with each further attempt.
	 */
	static final long FIRST_TIMEOUT_NANOS = Duration.ofMillis(500).toNanos();

	private final boolean localWithoutQuorum;

	private final ClientThread thread;

	private final Router router;

	private final FollowerTerms followers;

	private final BackOff backOff;

	private final ClusterViews views;

	private final Queue<PendingQuery> waiting = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean retryPlanned = new AtomicBoolean();

	private volatile boolean quorumLost;

	Reads(boolean localWithoutQuorum, ClientThread thread, Router router, FollowerTerms followers, BackOff backOff,
			ClusterViews views) {
		this.localWithoutQuorum = localWithoutQuorum;
		this.thread = thread;
		this.router = router;
		this.followers = followers;
		this.backOff = backOff;
		this.views = views;
	}

	CompletableFuture<QueryReply> submit(String what, Query query, boolean leaderFirst, Duration limit) {
		PendingQuery read = new PendingQuery(what, query, leaderFirst, false, limit);
		this.thread.add(read);
		sendOrWait(read);
		return read.result;
	}

	/**
	 * Sends a query in place of a command once the given writes have ended. The future
	 * fails with the exceptions of a write, and its reply may contain a failure.
	 */
	CompletableFuture<QueryReply> submitAfter(CompletableFuture<?> writes, String what, Query query, Duration limit) {
		PendingQuery read = new PendingQuery(what, query, false, true, limit);
		this.thread.add(read);
		var _ = writes.whenCompleteAsync(Callbacks.logged((none, failure) -> sendOrWait(read)),
				writes.isDone() ? Runnable::run : this.thread::execute);
		return read.result;
	}

	/**
	 * Updates whether the cluster has a quorum. While it has none, reads that need a
	 * quorum are held back. Such a read fails once all servers have been queried since
	 * the read started and there is still no quorum.
	 * @param loss a description of the quorum loss, or {@code null} if there is a quorum
	 * @param isKnownSince tests whether all servers have been queried since a given time
	 * without finding a leader
	 */
	void quorumChanged(@Nullable String loss, LongPredicate isKnownSince) {
		boolean before = this.quorumLost;
		this.quorumLost = loss != null;
		if (loss != null) {
			failWaiting((read) -> needsQuorum(read.query) && isKnownSince.test(read.begin), loss);
		}
		else if (before) {
			retry();
		}
	}

	/**
	 * Fails waiting reads because all servers reject this client. A read fails only if
	 * all servers have been queried since it started.
	 */
	void rejected(String rejection, LongPredicate isKnownSince) {
		failWaiting((read) -> isKnownSince.test(read.begin), rejection);
	}

	private void failWaiting(Predicate<PendingQuery> which, String why) {
		List<PendingQuery> failing = this.waiting.stream().filter(which).toList();
		this.waiting.removeAll(failing);
		failing.forEach((read) -> read.fail(Reason.NO_QUORUM, why));
	}

	private boolean needsQuorum(Query query) {
		return query.getConsistency() != Query.Consistency.LOCAL || !this.localWithoutQuorum;
	}

	private void sendOrWait(PendingQuery read) {
		ServerRoute leader = this.router.leader();
		if (read.isNewLeader(leader)) {
			read.leader = leader;
			read.attempts = 0;
		}
		ServerRoute server = server(read);
		if (server != null) {
			read.send(server);
		}
		else {
			wait(read);
		}
	}

	/**
	 * Selects the server for the next attempt, or returns {@code null} if the read has to
	 * wait. Attempts alternate between the preferred server and the next server in
	 * round-robin order.
	 */
	private @Nullable ServerRoute server(PendingQuery read) {
		if (this.quorumLost && needsQuorum(read.query)) {
			return null;
		}
		if (read.attempts % 2 != 0) {
			ServerRoute other = this.router.other();
			return (other != read.tried) ? other : this.router.other();
		}
		ServerRoute used = this.router.readServer();
		boolean preferLeader = read.leaderFirst
				|| (read.query.getConsistency() != Query.Consistency.LOCAL && (used == null || !used.isLocal()));
		ServerRoute leader = preferLeader ? this.router.leader() : null;
		return (leader != null) ? leader : used;
	}

	private void wait(PendingQuery read) {
		this.waiting.add(read);
		if (!this.retryPlanned.get()) {
			this.thread.loop.scheduleOnce(this.retryPlanned, this::retry, this.backOff.pause(this.thread.nanoTime()));
		}
	}

	/**
	 * Tries again to send all waiting reads.
	 */
	void retry() {
		for (int left = this.waiting.size(); left > 0; left--) {
			PendingQuery read = this.waiting.poll();
			if (read != null && !read.result.isDone()) {
				sendOrWait(read);
			}
		}
	}

	/**
	 * A query that has not received a response yet.
	 */
	private final class PendingQuery extends Call<QueryReply> {

		private final String what;

		private final Query query;

		private final boolean leaderFirst;

		private final boolean replacesCommand;

		/**
		 * The attempt in flight, or {@code null} while the query is waiting for its next
		 * attempt.
		 */
		private final AtomicReference<@Nullable Attempt> latest = new AtomicReference<>();

		private volatile @Nullable ShortRead shortRead;

		/** The last leader that was known when an attempt was made. */
		private volatile @Nullable ServerRoute leader;

		/** The number of attempts since that leader was found. */
		private volatile int attempts;

		private volatile @Nullable ServerRoute tried;

		private volatile @Nullable String problem;

		PendingQuery(String what, Query query, boolean leaderFirst, boolean replacesCommand, Duration limit) {
			super(Reads.this.thread, limit);
			this.what = what;
			this.query = query;
			this.leaderFirst = leaderFirst;
			this.replacesCommand = replacesCommand;
		}

		boolean isNewLeader(@Nullable ServerRoute present) {
			return present != null && present != this.leader;
		}

		void send(ServerRoute server) {
			this.tried = server;
			Attempt attempt = new Attempt(this, server, this.attempts + 1, this.thread.nanoTime());
			this.attempts = attempt.number;
			this.latest.set(attempt);
			if (mayBeShort(attempt)) {
				if (Reads.this.followers.request((term) -> sendShort(attempt, term))) {
					return;
				}
				Reads.this.followers.ordinaryRead(this.result);
			}
			server.call(request(), attempt);
		}

		private void sendShort(Attempt attempt, CompletableFuture<@Nullable FollowerTerm> term) {
			ShortRead receiver = new ShortRead(Reads.this.followers, term, this.thread.loop.clock(), attempt,
					() -> sendOrdinary(attempt));
			this.shortRead = receiver;
			attempt.server.call(request().setAsksFollower(true), receiver);
		}

		/** A query that waits for a deletion would wait again if it were repeated. */
		private boolean mayBeShort(Attempt attempt) {
			return attempt.number == 1 && this.query.getConsistency() != Query.Consistency.LOCAL
					&& this.query.getAwaitDeletion().isEmpty() && !attempt.server.isLocal()
					&& attempt.server == Reads.this.router.leader();
		}

		/** Continues an attempt whose short read has not been confirmed. */
		private void sendOrdinary(Attempt attempt) {
			if (!this.result.isDone()) {
				attempt.server.call(request(), attempt);
			}
		}

		private CallRequest.Builder request() {
			return CallRequest.newBuilder().setTimeoutMillis(remainingMillis()).setQuery(this.query);
		}

		@Override
		void waits(long now) {
			ShortRead first = this.shortRead;
			if (first != null) {
				first.check(now);
			}
			Attempt present = this.latest.get();
			if (present == null) {
				return;
			}
			if (isNewLeader(Reads.this.router.leader())) {
				if (this.latest.compareAndSet(present, null)) {
					sendOrWait(this);
				}
			}
			else if (now - present.sentAt > FIRST_TIMEOUT_NANOS << Math.min(present.number - 1, 10)) {
				retry(present, this.problem, null);
			}
		}

		/**
		 * Queues the query for a retry, unless the given attempt has already been
		 * superseded.
		 */
		private void retry(Attempt attempt, @Nullable String why, @Nullable LinkException lost) {
			if (!this.latest.compareAndSet(attempt, null)) {
				return;
			}
			this.problem = why;
			if (lost != null) {
				this.failure = lost;
				Reads.this.router.failed(attempt.server, lost);
			}
			else {
				Reads.this.router.verify();
			}
			Reads.this.wait(this);
		}

		@Override
		void expired() {
			fail(Reason.NO_QUORUM, "no server returned a result within " + ExceptionTranslator.describe(this.limit));
		}

		@Override
		void stopped() {
			fail(Reason.SERVER_UNAVAILABLE, "the cluster client was stopped");
		}

		void fail(Reason reason, String why) {
			String last = this.problem;
			String message = "%s failed: %s%s".formatted(this.what, why, (last != null) ? "; " + last : "");
			fail(this.replacesCommand ? new NotAppliedException(reason, message, this.failure)
					: new ReadFailedException(message, this.failure));
		}

		void answered(Attempt attempt, CallReply reply) {
			Refusal refusal = reply.getRefusal();
			if (reply.getQuery().hasFailure() && !this.replacesCommand) {
				Reads.this.backOff.succeeded();
				fail(ExceptionTranslator.ofQuery(this.what, reply.getQuery().getFailure()));
			}
			else if (reply.hasQuery()) {
				Reads.this.backOff.succeeded();
				Reads.this.views.sawRevision(reply.getQuery().getRevision());
				complete(reply.getQuery());
			}
			else if (refusal.getCode() == Refusal.Code.INVALID) {
				fail(new NotAppliedException(Reason.INVALID_REQUEST,
						"%s was rejected: %s".formatted(this.what, refusal.getMessage()), null));
			}
			else {
				retry(attempt, "server %s refused the last attempt: %s".formatted(attempt.server,
						ExceptionTranslator.describe(refusal)), null);
			}
		}

	}

	/**
	 * A single transmission of a query to one server. A response to any attempt completes
	 * the query, but only a failure of the latest attempt triggers a retry.
	 */
	private record Attempt(PendingQuery read, ServerRoute server, int number, long sentAt) implements ReplyReceiver {

		@Override
		public void onReply(CallReply reply) {
			this.server.noteReply();
			this.read.answered(this, reply);
		}

		@Override
		public void onFailure(LinkException failure) {
			this.read.retry(this, "the last attempt failed: " + failure.getMessage(), failure);
		}

	}

}
