package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedFollower;
import io.submarine.cluster.internal.client.feed.FeedFollower.Start;
import io.submarine.cluster.internal.client.feed.PrefixReader;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberReport;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.slf4j.Logger;
import tools.jackson.databind.json.JsonMapper;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Loads all members and then follows the change feed to keep them up to date. The members
 * are read from the local state of the server that this instance is connected to, so the
 * read does not require a quorum. After a gap in the change feed, all members are
 * reloaded. A failed read is retried until the reader is stopped.
 */
final class MemberReader {

	private static final Logger logger = Loggers.get(ClusterMembers.class);

	private static final FeedFilter FILTER = FeedFilter.nothing()
		.withEntries(MemberKeys.PREFIXES.toArray(String[]::new))
		.withMemberChanges();

	private final ClusterClient client;

	private final Duration timeout;

	private final LongSupplier revision;

	private final Consumer<Members> onMembers;

	private final Consumer<List<FeedItem>> onChanges;

	/**
	 * The ID of the history that the receiver's current members were read from.
	 */
	@GuardedBy("this")
	private long history;

	private volatile @Nullable FeedFollower follower;

	/**
	 * Creates a reader. The two callbacks, together called the receiver, are called one
	 * at a time. The reader never passes the receiver members that are older than the
	 * revision returned by the {@code revision} supplier, unless the data of the cluster
	 * has been replaced.
	 */
	MemberReader(ClusterClient client, Duration timeout, LongSupplier revision, Consumer<Members> onMembers,
			Consumer<List<FeedItem>> onChanges) {
		this.client = client;
		this.timeout = timeout;
		this.revision = revision;
		this.onMembers = onMembers;
		this.onChanges = onChanges;
	}

	synchronized void start() {
		FeedFollower next = new Run().follower;
		this.follower = next;
		var _ = next.start();
	}

	private synchronized FeedCursor known() {
		return FeedCursor.after(this.revision.getAsLong()).in(this.history);
	}

	synchronized void stop() {
		FeedFollower last = this.follower;
		if (last != null) {
			last.stop();
		}
	}

	/**
	 * Returns the revision up to which the receiver has received all changes, or 0 if
	 * there is currently no subscription to the change feed.
	 */
	long readTo() {
		FeedFollower present = this.follower;
		FeedCursor cursor = (present != null) ? present.cursor() : null;
		return (cursor != null) ? cursor.nextRevision() - 1 : 0;
	}

	/**
	 * Reads members that are at least as recent as the given position. The first read has
	 * no minimum revision, because the server may hold a different history that might
	 * never reach that revision. Only if the server holds the same history but lags
	 * behind does a second read wait for the revision.
	 */
	private CompletableFuture<Members> readNotBefore(FeedCursor known) {
		long minRevision = known.nextRevision() - 1;
		return read(0)
			.thenCompose((members) -> (members.history() == known.history() && members.table().revision() < minRevision)
					? read(minRevision) : CompletableFuture.completedFuture(members));
	}

	/**
	 * Reads all members once, after the server has applied at least the given revision.
	 */
	CompletableFuture<Members> read(long minRevision) {
		Query query = Query.newBuilder()
			.setConsistency(Query.Consistency.LOCAL)
			.setMinRevision(minRevision)
			.setMembers(MembersQuery.getDefaultInstance())
			.build();
		return new PrefixReader(this.client).read("read the members", query, this.timeout).thenApply(this::members);
	}

	private Members members(QueryReply reply) {
		String cluster = this.client.cluster();
		TreePMap<String, MemberTable.Known> members = MemberTable.empty(cluster).members();
		Map<String, Reported> reports = new HashMap<>();
		for (Member read : reply.getMembers().getMembersList()) {
			Entry entry = read.getEntry();
			MemberStatus status = read.getStatus();
			State state = (status.getState() == MemberState.MEMBER_STATE_SUSPECT) ? State.SUSPECT : State.UP;
			members = members.plus(entry.getKey(), MemberTable.Known.of(cluster, entry.getKey(), entry.getValue(),
					entry.getLeaseId(), Instant.EPOCH, state));
			if (read.hasStatus()) {
				reports.put(entry.getKey(), Reported.of(status));
			}
		}
		return new Members(reply.getHistory(), new MemberTable(cluster, members, reply.getRevision()), reports);
	}

	/**
	 * The result of reading all members. The reports are keyed by the key of each
	 * member's entry.
	 */
	record Members(long history, MemberTable table, Map<String, Reported> reports) {

	}

	/**
	 * A member report, together with the ID of the lease that identifies the incarnation
	 * (one registration of the member) that the report describes.
	 */
	record Reported(long lease, MemberReport report) {

		private static Reported of(MemberStatus status) {
			Map<String, Object> usage = new HashMap<>();
			if (!status.getUsage().isEmpty()) {
				MemberRecord.parse("usage of " + status.getKey(), status.getUsage())
					.properties()
					.stream()
					.filter((gauge) -> !gauge.getValue().isNull())
					.forEach((gauge) -> usage.put(gauge.getKey(),
							JsonMapper.shared().convertValue(gauge.getValue(), Object.class)));
			}
			return new Reported(status.getLeaseId(),
					new MemberReport(Instant.ofEpochMilli(status.getHeartbeatMillis()), usage));
		}

	}

	/**
	 * Follows the change feed from one {@code start()} call until the next {@code stop()}
	 * call. Once stopped, it no longer calls the receiver.
	 */
	private final class Run implements FeedFollower.Reader {

		private final FeedFollower follower = new FeedFollower(MemberReader.this.client, "the member directory",
				MemberReader.this.client.ownTasks(), this);

		/**
		 * The position that the next full read of the members must have reached, so that
		 * the directory never goes back to an older revision.
		 */
		private volatile FeedCursor notBefore = known();

		private final LogLimiter failureMessage = new LogLimiter();

		@Override
		public FeedFilter filter() {
			return FILTER;
		}

		@Override
		public CompletableFuture<Start> read() {
			return readNotBefore(this.notBefore).thenApply((members) -> () -> {
				this.failureMessage.reset();
				synchronized (MemberReader.this) {
					if (!this.follower.isStopped()) {
						MemberReader.this.history = members.history();
						MemberReader.this.onMembers.accept(members);
					}
				}
				return FeedCursor.after(members.table().revision()).in(members.history());
			});
		}

		@Override
		public void onReadFailed(Throwable failure) {
			// Log only the first failure, and only if the cluster is available. If it is
			// not available, its status and the reason have already been logged.
			if (this.failureMessage.once() && MemberReader.this.client.view().status() == ClusterStatus.AVAILABLE) {
				logger.info("The members of cluster {} could not be read. The read will be retried. Cause: {}",
						MemberReader.this.client.displayName(), failure.getMessage());
			}
		}

		@Override
		public void onItems(List<FeedItem> items) {
			synchronized (MemberReader.this) {
				if (!this.follower.isStopped()) {
					MemberReader.this.onChanges.accept(items);
				}
			}
		}

		@Override
		public void onGap(FeedGap gap) {
			logger.info(
					"The member directory missed revisions {} to {} of cluster {} because the change feed no "
							+ "longer retains them. All members will be reloaded.",
					gap.fromRevision(), gap.toRevision(), MemberReader.this.client.displayName());
			readAgain(FeedCursor.after(gap.toRevision()).in(known().history()));
		}

		@Override
		public void onReplaced(FeedGap gap, FeedCursor cursor) {
			readAgain(cursor);
		}

		@Override
		public void onError(Throwable error, FeedCursor cursor) {
			logger.error("The member directory of cluster {} failed to process a change at {}. All members will "
					+ "be reloaded.", MemberReader.this.client.displayName(), cursor, error);
			readAgain(known());
		}

		@Override
		public void onEnd(FeedCursor cursor) {
			this.notBefore = known();
		}

		private void readAgain(FeedCursor from) {
			this.notBefore = from;
			this.follower.restart(Duration.ZERO);
		}

	}

}
