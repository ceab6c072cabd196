package io.submarine.cluster.internal.state;

import java.util.List;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Gap;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.ListResult;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.MembersResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The replicated state of a cluster at one revision: entries, leases, sessions, the last
 * report on each member, and the retained part of the feed. Immutable and thread-safe.
 * Read from one instance whatever has to agree. States share all that did not change
 * between them. Reading one key costs a look-up in a sorted map.
 */
public final class ClusterState {

	private final String cluster;

	private final long timeMillis;

	private final long wallOffsetMillis;

	private final long revision;

	private final int formatLevel;

	private final long dataSet;

	private final Limits limits;

	final TreePMap<String, Entry> entries;

	final TreePSet<Expiry> expiries;

	final TreePMap<Long, Lease> leases;

	final long nextLeaseId;

	final TreePMap<Long, Session> sessions;

	final TreePMap<String, MemberStatus> statuses;

	final RetainedFeed feed;

	final long encodedBytes;

	final long results;

	final long reservedBytes;

	final int reservedLeases;

	ClusterState(Draft draft) {
		this.cluster = draft.cluster;
		this.timeMillis = draft.timeMillis;
		this.wallOffsetMillis = draft.wallOffsetMillis;
		this.revision = draft.revision;
		this.formatLevel = draft.formatLevel;
		this.dataSet = draft.dataSet;
		this.limits = draft.limits;
		this.entries = draft.entries;
		this.expiries = draft.expiries;
		this.leases = draft.leases;
		this.nextLeaseId = draft.nextLeaseId;
		this.sessions = draft.sessions;
		this.statuses = draft.statuses;
		this.feed = draft.feed;
		this.encodedBytes = draft.encodedBytes;
		this.results = draft.results;
		this.reservedBytes = draft.reservedBytes;
		this.reservedLeases = draft.reservedLeases;
	}

	/**
	 * Creates the state of a new cluster, at revision 0.
	 * @param cluster the name of the cluster, which is written to its snapshots
	 * @param limits the limits, the same on every server: {@link DefaultLimits} except in
	 * tests
	 * @return an empty state
	 */
	public static ClusterState empty(String cluster, Limits limits) {
		Draft draft = new Draft(cluster);
		draft.limits = limits;
		return new ClusterState(draft);
	}

	/**
	 * Returns the state with which a new data set begins, after a restore or a recovery.
	 * Leases, sessions, their entries and the feed are left out. Revisions and lease ids
	 * continue at the time in microseconds, because the old cluster may have got further
	 * than this state, and applications may remember its numbers.
	 * @param newDataSet the data set; 0 to leave that to the first command
	 * @param nowMillis the time of the wall clock
	 * @return the state
	 */
	public ClusterState restored(long newDataSet, long nowMillis) {
		Draft draft = new Draft(this.cluster);
		draft.timeMillis = Math.max(this.timeMillis, nowMillis - this.wallOffsetMillis);
		draft.wallOffsetMillis = nowMillis - draft.timeMillis;
		long micros = Math.max(draft.timeMillis, nowMillis) * 1000;
		draft.revision = Math.max(this.revision + 1, micros);
		draft.nextLeaseId = Math.max(this.nextLeaseId, micros);
		draft.feed = RetainedFeed.after(draft.revision);
		draft.formatLevel = this.formatLevel;
		draft.dataSet = newDataSet;
		draft.limits = this.limits;
		for (Entry entry : this.entries.values()) {
			if (entry.getLeaseId() == 0) {
				draft.replace(entry.getKey(), null, entry);
			}
		}
		return new ClusterState(draft);
	}

	/**
	 * Returns the name of the cluster.
	 * @return the name
	 */
	public String cluster() {
		return this.cluster;
	}

	/**
	 * Returns the revision of the newest change.
	 * @return the revision; 0 before the first change
	 */
	public long revision() {
		return this.revision;
	}

	/**
	 * Returns the time of the log: the latest time that a leader gave to a batch.
	 * @return milliseconds since the epoch; 0 before the first batch
	 */
	public long timeMillis() {
		return this.timeMillis;
	}

	/**
	 * Returns by how much the leader's wall clock was ahead of {@link #timeMillis()} at
	 * the last batch.
	 * @return milliseconds; negative if it was behind
	 */
	public long wallOffsetMillis() {
		return this.wallOffsetMillis;
	}

	/**
	 * Returns the limits that were last set through the log.
	 * @return the limits
	 */
	public Limits limits() {
		return this.limits;
	}

	/**
	 * Returns the format level of the cluster. A server whose newest level is lower must
	 * not apply further commands.
	 * @return the level, from 1
	 */
	public int formatLevel() {
		return this.formatLevel;
	}

	/**
	 * Returns the data set, which was chosen when the cluster was bootstrapped.
	 * @return the data set; 0 until all servers of a new cluster vote
	 */
	public long dataSet() {
		return this.dataSet;
	}

	/**
	 * Returns the memory that counts towards the limit of the store: that of entries,
	 * results kept for retries, and reports on members.
	 * @return bytes
	 */
	public long storeBytes() {
		return StoreCost.of(this.encodedBytes, storeSize());
	}

	private long storeSize() {
		return this.entries.size() + this.statuses.size() + this.results;
	}

	/**
	 * Estimates the maximum size of a snapshot of this state.
	 * @return bytes
	 */
	public long snapshotBytes() {
		// The frame and the number of a record take up to 16 bytes.
		return this.encodedBytes + this.feed.bytes() + 16 * (storeSize() + this.feed.size());
	}

	/**
	 * Returns the number of entries, including those under {@code _cluster/}.
	 * @return the number
	 */
	public int entryCount() {
		return this.entries.size();
	}

	/**
	 * Returns an entry.
	 * @param key the key
	 * @return the entry; null if there is none
	 */
	public @Nullable Entry get(String key) {
		return this.entries.get(key);
	}

	/**
	 * Returns a page of entries in the order of their keys. A page ends at the limit, at
	 * 1 MiB or at 1,000 entries, whichever comes first, but holds at least one entry if
	 * there is one.
	 * @param prefix the beginning of the keys; empty for all that are not reserved
	 * @param after the key after which the page begins; empty for the first page
	 * @param limit the maximum number of entries; 0 for no limit of the caller
	 * @return the page, and whether further entries follow it
	 */
	public ListResult list(String prefix, String after, int limit) {
		return Queries.list(this, prefix, after, limit);
	}

	/**
	 * Returns a page of members in the order of their keys, with the last report on each.
	 * Pages have the same limits as those of {@link #list}.
	 * @param prefix the beginning of the keys; empty for all members
	 * @param after the key after which the page begins; empty for the first page
	 * @param limit the maximum number of members; 0 for no limit of the caller
	 * @return the page, and whether further members follow it
	 */
	public MembersResult members(String prefix, String after, int limit) {
		return Queries.members(this, prefix, after, limit);
	}

	/**
	 * Returns a page of a scan.
	 * @param request what is scanned
	 * @param after empty for the first page, then the {@code next} of the page before
	 * @return the page
	 */
	public ScanPage scan(ScanRequest request, String after) {
		return Queries.scan(this, request, after);
	}

	/**
	 * Returns the ids of all leases, including sessions.
	 * @return the ids, ascending
	 */
	public Iterable<Long> leaseIds() {
		return this.leases.keySet();
	}

	/**
	 * Returns the ids of leases, including sessions, that follow an id.
	 * @param after the id; 0 for all leases
	 * @return the higher ids, ascending
	 */
	public Iterable<Long> leaseIds(long after) {
		return this.leases.tailMap(after, false).keySet();
	}

	/**
	 * Returns the number of entries that are deleted when a lease ends.
	 * @param id the id of the lease
	 * @return the number; 0 if there is no such lease
	 */
	public int leaseEntryCount(long id) {
		return lease(id).keys().size();
	}

	/**
	 * Returns the first keys of entries that are deleted when a lease ends.
	 * @param id the id of the lease
	 * @param limit the maximum number of keys
	 * @return the keys in their order; none if there is no such lease
	 */
	public List<String> leaseKeys(long id, int limit) {
		return lease(id).keys().stream().limit(limit).toList();
	}

	/**
	 * Returns the time to live of a lease after each renewal.
	 * @param id the id of the lease
	 * @return milliseconds; 0 if there is no such lease
	 */
	public long leaseTtlMillis(long id) {
		return lease(id).ttlMillis();
	}

	private Lease lease(long id) {
		return this.leases.getOrDefault(id, Lease.NONE);
	}

	/**
	 * Returns whether a lease existed and has ended.
	 * @param id the id of the lease
	 * @return false also if the lease may be granted by a command that is not applied
	 * here yet
	 */
	public boolean hasLeaseEnded(long id) {
		return id < this.nextLeaseId && !this.leases.containsKey(id);
	}

	/**
	 * Returns the number of leases, including sessions.
	 * @return the number
	 */
	public int leaseCount() {
		return this.leases.size();
	}

	/**
	 * Returns the number of sessions.
	 * @return the number
	 */
	public int sessionCount() {
		return this.sessions.size();
	}

	/**
	 * Returns whether a lease is a session.
	 * @param id the id of the lease
	 * @return false also if there is no such lease
	 */
	public boolean isSession(long id) {
		return this.sessions.containsKey(id);
	}

	/**
	 * Returns the time at which the next entry expires.
	 * @return milliseconds of the log's time; {@link Long#MAX_VALUE} if no entry expires
	 */
	public long nextExpiryMillis() {
		return this.expiries.isEmpty() ? Long.MAX_VALUE : this.expiries.first().atMillis();
	}

	/**
	 * Answers a query from this state. The caller ensures the consistency and the minimum
	 * revision that the query demands.
	 * @param query the query
	 * @return the answer with this revision; it contains a failure if the query is
	 * malformed
	 */
	public QueryReply query(Query query) {
		return Queries.answer(this, query);
	}

	/**
	 * Reads a part of the feed. One call searches a limited number of revisions: while
	 * {@code read_to} of the answer is below {@link #revision()}, the caller can read on
	 * at once.
	 * <p>
	 * The changes of a transaction are one batch of the feed, which is never divided:
	 * {@code more} is set on all its items except the last. An answer that exceeds a
	 * limit consists of a single batch.
	 * <p>
	 * If the first revisions wanted are no longer retained, the answer names them as a
	 * gap and continues with the oldest retained revision.
	 * @param request what the reader wants; its {@code from_revision} is ignored
	 * @param fromRevision the first revision; 0 to begin after this state
	 * @param maxItems the maximum number of items
	 * @param maxBytes the maximum encoded size of the items
	 * @return the items, the gap if there is one, and the last revision read
	 */
	public FeedChunk feed(FeedRequest request, long fromRevision, int maxItems, long maxBytes) {
		return this.feed.read(request, fromRevision, maxItems, maxBytes);
	}

	/**
	 * Returns the oldest revision that the feed retains.
	 * @return the revision; {@link #revision()} + 1 if it retains none
	 */
	public long feedFirstRevision() {
		return this.feed.trimmedTo() + 1;
	}

	/**
	 * Answers a reader of the feed whose position belongs to other data.
	 * @return a gap with all revisions up to this state
	 */
	public FeedChunk feedReplaced() {
		return FeedChunk.newBuilder()
			.setReadTo(this.revision)
			.setGap(Gap.newBuilder().setFromRevision(1).setToRevision(this.revision).setReplaced(true))
			.build();
	}

}
