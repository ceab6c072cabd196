package io.submarine.cluster.internal.server.read;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.stats.ServerStats;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state that this server has applied, as soon as it is as new as the read
 * demands.
 */
public final class StateReader {

	private final Replica replica;

	private final RaftNode node;

	private final ApplyWaiters indexes;

	private final ApplyWaiters revisions;

	private final ReadIndexBatcher reads;

	private final ReadIndexBatcher confirmations;

	private final FeedStreams feeds;

	private final ScanStreams scans;

	/**
	 * Reads from the given replica.
	 * @param replica the state
	 * @param node finds out how far the log is committed
	 * @param retry runs a task a few milliseconds later
	 * @param executor runs reads that had to wait
	 * @param streams runs feeds and scans
	 * @param electionTimeout after which time the node is asked again
	 */
	public StateReader(Replica replica, RaftNode node, Executor retry, Executor executor, Executor streams,
			Duration electionTimeout) {
		this.replica = replica;
		this.node = node;
		this.indexes = new ApplyWaiters("log index",
				(index) -> replica.appliedIndex() >= index || node.lastApplied() >= index, executor);
		this.revisions = new ApplyWaiters("revision", (revision) -> replica.state().revision() >= revision, executor);
		this.reads = new ReadIndexBatcher(node::readIndex, this.indexes, retry, executor, electionTimeout.toNanos());
		this.confirmations = new ReadIndexBatcher(node::confirmLeadership, this.indexes, retry, executor,
				electionTimeout.toNanos());
		this.feeds = new FeedStreams(replica, streams);
		this.scans = new ScanStreams(streams);
	}

	/**
	 * Lets a read proceed when the state is new enough: now, on this thread, or later.
	 * @param minRevision a revision that the read must see; 0 for any
	 * @param refusal why such reads are refused now; {@code null} if they are not
	 */
	public void await(Query.Consistency consistency, long minRevision, @Nullable Refusal refusal, PendingRead read) {
		if (refusal != null) {
			read.refuse(refusal);
			return;
		}
		PendingRead next = (minRevision > 0) ? read.thenAwait((self) -> this.revisions.await(minRevision, self)) : read;
		if (consistency != Query.Consistency.LOCAL) {
			this.reads.await(next);
		}
		else {
			next.proceed();
		}
	}

	/**
	 * Lets a read proceed when a majority has confirmed, after this call, that this
	 * server leads.
	 */
	public void awaitLeadership(PendingRead read) {
		this.confirmations.await(read);
	}

	/**
	 * Reads all entries under a prefix at one revision.
	 * @param deadlineNanos until when the state must be new enough
	 * @param refusal why such reads are refused now; {@code null} if they are not. Asked
	 * when the stream is open: from then on, it ends with all others.
	 */
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver, long deadlineNanos,
			Supplier<@Nullable Refusal> refusal) {
		ScanStreams.ScanStream stream = this.scans.open(request, receiver);
		await(request.getConsistency(), request.getMinRevision(), refusal.get(),
				new PendingRead(deadlineNanos, () -> stream.begin(this.replica.state()), stream::refuse));
		return stream;
	}

	/**
	 * Reads the feed from a revision, or from now.
	 * @param dataSet the data set of this server
	 * @param deadlineNanos until when the state must be new enough
	 * @param refusal as for {@link #scan}
	 */
	public StreamCall feed(FeedRequest request, LongSupplier dataSet, StreamReceiver<FeedChunk> receiver,
			long deadlineNanos, Supplier<@Nullable Refusal> refusal) {
		FeedStreams.FeedStream stream = this.feeds.open(request, dataSet, receiver);
		// "From now" begins after everything that was acknowledged before, on any server.
		// A position that is not known here may just be ahead of this server.
		Query.Consistency consistency = (request.getFromRevision() == 0 || stream.isUnknownTo(this.replica.state()))
				? Query.Consistency.LINEARIZABLE : Query.Consistency.LOCAL;
		await(consistency, 0, refusal.get(), new PendingRead(deadlineNanos, stream::begin, stream::refuse));
		return stream;
	}

	/** Whether linearizable reads wait for an answer of the leader. */
	public boolean awaitsLeader() {
		return !this.reads.isEmpty();
	}

	/** Whether linearizable reads wait for log entries that the leader has committed. */
	public boolean awaitsEntries() {
		return !this.indexes.isEmpty();
	}

	/** How often a leader has answered for linearizable reads. */
	public long answersOfLeader() {
		return this.reads.answers();
	}

	public ServerStats.Feed feedStats() {
		return this.feeds.stats();
	}

	/** The replica has a new state. */
	public void published() {
		this.indexes.advanced(this.replica.appliedIndex());
		this.revisions.advanced(this.replica.state().revision());
		this.feeds.published();
	}

	/** More of the log is applied, perhaps by entries that change no state. */
	public void advanced() {
		// The question locks the node.
		if (!this.indexes.isEmpty()) {
			this.indexes.advanced(this.node.lastApplied());
		}
	}

	/**
	 * Ends what has waited too long. Called periodically.
	 * @return the nanoseconds until the next call is needed
	 */
	public long tick() {
		long now = Clock.SYSTEM.nanoTime();
		this.scans.expire(now);
		if (this.indexes.isEmpty() && this.revisions.isEmpty() && this.reads.isEmpty()
				&& this.confirmations.isEmpty()) {
			return Long.MAX_VALUE;
		}
		advanced();
		this.indexes.expire(now);
		this.revisions.expire(now);
		this.reads.expire(now);
		this.confirmations.expire(now);
		return 0;
	}

	/**
	 * Refuses the linearizable reads that wait, and sends readers of the feed elsewhere.
	 */
	public void quorumLost(Refusal refusal) {
		this.reads.refuseAll(refusal);
		this.indexes.refuseAll(refusal);
		this.feeds.refuseAll(refusal);
	}

	public void leadershipLost(Refusal refusal) {
		this.confirmations.refuseAll(refusal);
	}

	/** Refuses everything that waits and all new reads, and ends all streams. */
	public void close(Refusal refusal) {
		this.reads.close(refusal);
		this.confirmations.close(refusal);
		this.revisions.close(refusal);
		this.indexes.close(refusal);
		this.feeds.refuseAll(refusal);
		this.scans.failAll(refusal.getMessage());
	}

}
