package io.submarine.cluster.internal.discovery;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.discovery.ClusterDirectory;
import io.submarine.cluster.discovery.MemberReport;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.EngineTimer;
import io.submarine.cluster.internal.feed.FeedCursor;
import io.submarine.cluster.internal.feed.FeedFilter;
import io.submarine.cluster.internal.feed.FeedItem;
import io.submarine.cluster.internal.feed.FeedListener;
import io.submarine.cluster.internal.feed.FeedReader;
import io.submarine.cluster.internal.feed.FeedSubscription;
import io.submarine.cluster.internal.monitor.MemberRecord;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads all members from the server that this process uses, even without a quorum, then
 * follows the feed. After a gap, it reads all members again. A read that fails is
 * repeated until the reader is stopped.
 */
final class MemberReader {

	private static final Logger logger = LoggerFactory.getLogger(ClusterDirectory.class);

	private static final FeedFilter FILTER = FeedFilter.nothing()
		.withEntries(MemberKeys.PREFIXES.toArray(String[]::new))
		.withMemberChanges();

	private static final Duration PAUSE = Duration.ofMillis(200);

	private final ClusterClient calls;

	private final Duration timeout;

	private final LongSupplier revision;

	private final Receiver receiver;

	// Guarded by "this". Answers for an earlier run are ignored.
	private long run;

	/** The data set of the receiver's members. */
	private long dataSet;

	private volatile @Nullable FeedSubscription subscription;

	/**
	 * Never passes members older than the given revision to the receiver, unless the data
	 * was replaced.
	 */
	MemberReader(ClusterClient calls, Duration timeout, LongSupplier revision, Receiver receiver) {
		this.calls = calls;
		this.timeout = timeout;
		this.revision = revision;
		this.receiver = receiver;
	}

	synchronized void start() {
		this.run++;
		load(this.run, known(), true);
	}

	private synchronized FeedCursor known() {
		return FeedCursor.after(this.revision.getAsLong()).in(this.dataSet);
	}

	synchronized void stop() {
		this.run++;
		closeSubscription();
	}

	/** The revision up to which the receiver has all changes; 0 while nothing is read. */
	long readTo() {
		FeedSubscription open = this.subscription;
		return (open != null) ? open.cursor().nextRevision() - 1 : 0;
	}

	private void closeSubscription() {
		FeedSubscription open = this.subscription;
		if (open != null) {
			open.close();
			this.subscription = null;
		}
	}

	private void load(long forRun, FeedCursor known, boolean first) {
		var unused = readNotBefore(known).whenCompleteAsync((members, failure) -> {
			if (failure != null) {
				retry(forRun, known, first, failure);
			}
			else {
				follow(forRun, members);
			}
		}, this.calls.ownTasks());
	}

	/** Waits for a revision only in the data set that has it. */
	private CompletableFuture<Members> readNotBefore(FeedCursor known) {
		long minRevision = known.nextRevision() - 1;
		return read(0)
			.thenCompose((members) -> (members.dataSet() == known.dataSet() && members.table().revision() < minRevision)
					? read(minRevision) : CompletableFuture.completedFuture(members));
	}

	private synchronized void retry(long forRun, FeedCursor known, boolean first, Throwable failure) {
		if (forRun != this.run) {
			return;
		}
		// Otherwise the log already contains the status of the cluster and its reason.
		if (first && this.calls.view().status() == ClusterStatus.AVAILABLE) {
			logger.info("The members of cluster {} cannot be read yet, trying again: {}", this.calls.cluster(),
					failure.getMessage());
		}
		EngineTimer.after(PAUSE, this.calls.ownTasks()).execute(() -> loadIfCurrent(forRun, known));
	}

	private synchronized void loadIfCurrent(long forRun, FeedCursor known) {
		if (forRun == this.run) {
			load(forRun, known, false);
		}
	}

	private synchronized void follow(long forRun, Members members) {
		if (forRun == this.run) {
			this.dataSet = members.dataSet();
			this.receiver.onMembers(members);
			this.subscription = new FeedReader(this.calls).subscribe(FILTER,
					FeedCursor.after(members.table().revision()).in(this.dataSet), new Feed(forRun),
					this.calls.ownTasks());
		}
	}

	private synchronized void reload(long forRun, FeedCursor known) {
		if (forRun == this.run) {
			this.run++;
			closeSubscription();
			load(this.run, known, true);
		}
	}

	private synchronized void take(long forRun, List<FeedItem> items) {
		if (forRun == this.run) {
			this.receiver.onChanges(items);
		}
	}

	/**
	 * Reads all members once. The pages may have different revisions. The table has the
	 * revision of the first page, and each member that of its own page. So the feed, read
	 * from the first revision, brings all members to the same state.
	 */
	CompletableFuture<Members> read(long minRevision) {
		return page(new Members(0, MemberTable.empty(this.calls.cluster()), Map.of()), "", minRevision);
	}

	private CompletableFuture<Members> page(Members before, String after, long minRevision) {
		Query query = Query.newBuilder()
			.setConsistency(Query.Consistency.LOCAL)
			.setMinRevision(minRevision)
			.setMembers(MembersQuery.newBuilder().setAfter(after))
			.build();
		return this.calls.query("read the members", query, this.timeout).thenCompose((page) -> {
			Members read = add(before, page);
			int count = page.getMembers().getMembersCount();
			return page.getMembers().getMore() && count > 0
					? page(read, page.getMembers().getMembers(count - 1).getEntry().getKey(), page.getRevision())
					: CompletableFuture.completedFuture(read);
		});
	}

	private static Members add(Members before, QueryReply page) {
		String cluster = before.table().cluster();
		TreePMap<String, MemberTable.Known> members = before.table().members();
		Map<String, Reported> reports = new HashMap<>(before.reports());
		for (Member read : page.getMembers().getMembersList()) {
			Entry entry = read.getEntry();
			MemberStatus status = read.getStatus();
			State state = (status.getState() == MemberState.MEMBER_STATE_SUSPECT) ? State.SUSPECT : State.UP;
			members = members.plus(entry.getKey(), MemberTable.Known.of(cluster, entry.getKey(), entry.getValue(),
					entry.getLeaseId(), Instant.EPOCH, state, page.getRevision()));
			if (read.hasStatus()) {
				reports.put(entry.getKey(), Reported.of(status));
			}
		}
		long revision = (before.table().revision() > 0) ? before.table().revision() : page.getRevision();
		long dataSet = (before.dataSet() != 0) ? before.dataSet() : page.getDataSet();
		return new Members(dataSet, new MemberTable(cluster, members, revision), reports);
	}

	/** Receives the members and changes, one call at a time. */
	interface Receiver {

		void onMembers(Members members);

		void onChanges(List<FeedItem> items);

	}

	/** All members, and the reports on them by the keys of their entries. */
	record Members(long dataSet, MemberTable table, Map<String, Reported> reports) {

	}

	/** The report on one incarnation, which the lease identifies. */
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

	private final class Feed implements FeedListener {

		private final long ofRun;

		Feed(long ofRun) {
			this.ofRun = ofRun;
		}

		@Override
		public void onItems(List<FeedItem> items) {
			take(this.ofRun, items);
		}

		@Override
		public void onGap(FeedGap gap) {
			logger.info("Changes {} to {} of cluster {} are no longer kept: reading its members again",
					gap.fromRevision(), gap.toRevision(), MemberReader.this.calls.cluster());
			reload(this.ofRun, FeedCursor.after(gap.toRevision()).in(known().dataSet()));
		}

		@Override
		public void onReplaced(FeedGap gap, FeedCursor cursor) {
			reload(this.ofRun, cursor);
		}

		@Override
		public void onError(Throwable error, FeedCursor cursor) {
			logger.error("The directory of cluster {} failed at {}: reading its members again",
					MemberReader.this.calls.cluster(), cursor, error);
			reload(this.ofRun, known());
		}

	}

}
