package io.submarine.cluster.internal.server.read;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads from the state that this server has applied. Each read is delayed until
 * the state is recent enough for the requested consistency level and minimum revision.
 * <p>
 * Every result names the history that its revision belongs to, so that a reader can
 * detect a later replacement of the data. The state of a new cluster does not contain
 * that ID until the first command has been applied, so results use the ID that the
 * history is about to get until then.
 */
public final class StateReader {

	/**
	 * The maximum time for which a query waits for a deletion. Such a query is checked
	 * after every log entry, and a client retries a query that takes twice as long.
	 */
	private static final long DELETION_WAIT_NANOS = Duration.ofMillis(250).toNanos();

	private final Replica replica;

	private final LongSupplier history;

	private final ReadIndexSource node;

	private final Clock clock;

	private final ApplyWaiters indexes;

	private final ApplyWaiters revisions;

	private final ReadIndexBatcher reads;

	private final ReadIndexBatcher confirmations;

	private final FeedStreams feeds;

	private final ScanStreams scans;

	private final Runnable onWaiting;

	/** The log time of the newest state, and when that state was published. */
	private volatile @Nullable LogTime logTime;

	/**
	 * Creates a reader for the given replica.
	 * @param replica holds the applied state
	 * @param history supplies the ID of this server's history
	 * @param node the source of the commit index
	 * @param retry an executor that runs tasks after a delay of a few milliseconds
	 * @param executor the executor that runs the reads that had to wait
	 * @param streams the executor that runs change feed streams and scans
	 * @param electionTimeout how long to wait for a ReadIndex response before the request
	 * is retried
	 * @param onWaiting the callback for reads that have to wait. Such reads time out only
	 * if {@link #tick} is called
	 */
	public StateReader(Replica replica, LongSupplier history, ReadIndexSource node, Executor retry, Executor executor,
			Executor streams, Duration electionTimeout, Runnable onWaiting, Clock clock) {
		this.replica = replica;
		this.history = history;
		this.node = node;
		this.onWaiting = onWaiting;
		this.clock = clock;
		this.indexes = new ApplyWaiters("log index",
				(index) -> replica.appliedIndex() >= index || node.lastApplied() >= index, executor);
		this.revisions = new ApplyWaiters("revision", (revision) -> replica.state().revision() >= revision, executor);
		this.reads = new ReadIndexBatcher(node::readIndex, this.indexes, retry, executor, electionTimeout.toNanos(),
				clock);
		// A confirmation does not wait for the state machine. Otherwise, a log entry that
		// takes long to apply would delay all lease renewals until the leases expire.
		ApplyWaiters immediately = new ApplyWaiters("log index", (index) -> true, executor);
		this.confirmations = new ReadIndexBatcher(node::confirmLeadership, immediately, retry, executor,
				electionTimeout.toNanos(), clock);
		this.feeds = new FeedStreams(replica, streams, clock);
		this.scans = new ScanStreams(history, streams, clock);
	}

	/**
	 * Lets the read proceed once the state is recent enough, either immediately on the
	 * calling thread or later on another thread.
	 * @param minRevision the minimum revision that the read must see, or 0 for no minimum
	 * @param refusal the reason why the server currently rejects reads of this kind, or
	 * {@code null} if it accepts them
	 */
	public void await(Query.Consistency consistency, long minRevision, @Nullable Refusal refusal, PendingRead read) {
		await(barrier(consistency), minRevision, "", refusal, read);
	}

	/**
	 * Lets the read proceed once the state is recent enough for the query and any wait
	 * for a deletion has finished.
	 */
	public void await(Query query, @Nullable Refusal refusal, PendingRead read) {
		await(barrier(query.getConsistency()), query.getMinRevision(), query.getAwaitDeletion(), refusal, read);
	}

	/**
	 * Like {@link #await(Query, Refusal, PendingRead)}, but waits for the commit index of
	 * a claim instead of requesting one. The read is linearizable only if the claim is
	 * confirmed.
	 */
	public void await(Query query, LeaderClaim claim, @Nullable Refusal refusal, PendingRead read) {
		await((next) -> this.indexes.await(claim.getCommitIndex(), next), query.getMinRevision(),
				query.getAwaitDeletion(), refusal, read);
	}

	private Consumer<PendingRead> barrier(Query.Consistency consistency) {
		return (consistency != Query.Consistency.LOCAL) ? this.reads::await : PendingRead::proceed;
	}

	private void await(Consumer<PendingRead> barrier, long minRevision, String deletion, @Nullable Refusal refusal,
			PendingRead read) {
		if (refusal != null) {
			read.refuse(refusal);
			return;
		}
		PendingRead last = deletion.isEmpty() ? read
				: read.thenAwait((self) -> awaitDeletion(deletion, this.clock.nanoTime() + DELETION_WAIT_NANOS, self));
		PendingRead next = (minRevision > 0) ? last.thenAwait((self) -> this.revisions.await(minRevision, self)) : last;
		barrier.accept(next);
		if (!read.hasEnded()) {
			this.onWaiting.run();
		}
	}

	/**
	 * Lets the read proceed once a majority has confirmed that this server is still the
	 * leader at some point after this call. The state then contains every write that this
	 * leader has acknowledged, but not necessarily every committed write.
	 */
	public void awaitLeadership(PendingRead read) {
		this.confirmations.await(read);
	}

	private void awaitDeletion(String key, long untilNanos, PendingRead read) {
		ClusterState state = this.replica.state();
		if (state.get(key) == null || this.clock.nanoTime() - untilNanos >= 0) {
			read.proceed();
		}
		else {
			// The state is already recent enough, so the read also proceeds if this wait
			// times out or is canceled.
			this.revisions.await(state.revision() + 1, new PendingRead(untilNanos,
					() -> awaitDeletion(key, untilNanos, read), (refusal) -> read.proceed()));
		}
	}

	/**
	 * Runs a query on the current state. Call this method after {@link #await} has let
	 * the read proceed.
	 */
	public QueryReply query(Query query) {
		LogTime known = query.hasTasks() ? this.logTime : null;
		QueryReply reply = this.replica.state()
			.query(query, (known != null) ? known.millis + (this.clock.nanoTime() - known.nanos) / 1_000_000 : 0);
		return (reply.getHistory() != 0) ? reply : reply.toBuilder().setHistory(this.history.getAsLong()).build();
	}

	/**
	 * Opens a stream of all entries with a given key prefix, read at a single revision.
	 * @param deadlineNanos the deadline for the state to become recent enough
	 * @param refusal supplies the reason why the server currently rejects reads of this
	 * kind, or {@code null} if it accepts them. The supplier is called after the stream
	 * has been registered, so the stream is either rejected here or closed later along
	 * with all other open streams.
	 */
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver, long deadlineNanos,
			Supplier<@Nullable Refusal> refusal) {
		ScanStreams.ScanStream stream = this.scans.open(request, receiver);
		await(request.getConsistency(), request.getMinRevision(), refusal.get(),
				new PendingRead(deadlineNanos, () -> stream.begin(this.replica.state()), stream::refuse));
		return stream;
	}

	/**
	 * Opens a change feed stream that starts at the requested revision or, if none is
	 * requested, with the next change.
	 * @param deadlineNanos the deadline for the state to become recent enough
	 * @param refusal see {@link #scan}
	 */
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver, long deadlineNanos,
			Supplier<@Nullable Refusal> refusal) {
		FeedStreams.FeedStream stream = this.feeds.open(request, this.history, receiver);
		// Two cases require a linearizable read. A stream without a start revision must
		// start after every write that any server has already acknowledged. A start
		// position that this server does not know may still be valid if this server is
		// lagging.
		Query.Consistency consistency = (request.getFromRevision() == 0 || stream.isUnknownTo(this.replica.state()))
				? Query.Consistency.LINEARIZABLE : Query.Consistency.LOCAL;
		await(consistency, 0, refusal.get(), new PendingRead(deadlineNanos, stream::begin, stream::refuse));
		return stream;
	}

	/**
	 * Returns whether any linearizable reads are waiting for a ReadIndex response from
	 * the leader.
	 */
	public boolean awaitsLeader() {
		return !this.reads.isEmpty();
	}

	/**
	 * Returns whether any linearizable reads are waiting for this server to apply log
	 * entries that the leader has committed.
	 */
	public boolean awaitsEntries() {
		return !this.indexes.isEmpty();
	}

	/**
	 * Returns the total number of successful ReadIndex responses that were received for
	 * linearizable reads.
	 */
	public long leaderResponseCount() {
		return this.reads.answers();
	}

	public ServerStats.Feed feedStats() {
		return this.feeds.stats();
	}

	/**
	 * Resumes the reads and change feed streams that were waiting for a newer state.
	 * Called after a new state has been published to the replica.
	 */
	public void published() {
		resumeReads();
		this.feeds.published();
	}

	/**
	 * Like {@link #published()}, but sends small changes to the readers of the change
	 * feed on the calling thread, which must not hold a lock.
	 * @param bytes the size of the log entries that have led to the new state
	 */
	public void published(long bytes) {
		resumeReads();
		this.feeds.published(bytes);
	}

	private void resumeReads() {
		LogTime known = this.logTime;
		long millis = this.replica.state().timeMillis();
		if (known == null || known.millis != millis) {
			this.logTime = new LogTime(millis, this.clock.nanoTime());
		}
		this.indexes.advanced(this.replica.appliedIndex());
		this.revisions.advanced(this.replica.state().revision());
	}

	/**
	 * Resumes the reads that were waiting for a log index that JRaft has now applied.
	 * This also covers log entries that do not change the state, for which no new state
	 * is published.
	 */
	public void advanced() {
		// Reading the applied index acquires the node's lock, so skip it if no reads are
		// waiting.
		if (!this.indexes.isEmpty()) {
			this.indexes.advanced(this.node.lastApplied());
		}
	}

	/**
	 * Fails the reads and scans that have timed out. Called periodically.
	 * @return the nanoseconds until this method must be called again
	 */
	public long tick() {
		long now = this.clock.nanoTime();
		this.scans.expire(now);
		if (this.indexes.isEmpty() && this.revisions.isEmpty() && this.reads.isEmpty()
				&& this.confirmations.isEmpty()) {
			return Long.MAX_VALUE;
		}
		advanced();
		this.indexes.expire(now);
		this.revisions.expire(now);
		long extension = this.node.extensionNanos();
		this.reads.expire(now, extension);
		this.confirmations.expire(now, extension);
		return 0;
	}

	/**
	 * Handles the loss of the quorum. Rejects the waiting linearizable reads, and fails
	 * the change feed streams so that their readers reconnect to other servers.
	 */
	public void quorumLost(Refusal refusal) {
		this.reads.refuseAll(refusal);
		this.indexes.refuseAll(refusal);
		this.feeds.refuseAll(refusal);
	}

	/**
	 * Handles a new Raft leader, which can be this server. A request to a frozen leader
	 * would otherwise hold up all reads until it times out.
	 */
	public void leaderFound() {
		this.reads.repeatRound();
	}

	public void leadershipLost(Refusal refusal) {
		this.confirmations.refuseAll(refusal);
	}

	/**
	 * Rejects all waiting reads and any future read that would have to wait, and fails
	 * all open streams.
	 */
	public void close(Refusal refusal) {
		this.reads.close(refusal);
		this.confirmations.close(refusal);
		this.revisions.close(refusal);
		this.indexes.close(refusal);
		this.feeds.refuseAll(refusal);
		this.scans.failAll(refusal.getMessage());
	}

	private record LogTime(long millis, long nanos) {

	}

}
