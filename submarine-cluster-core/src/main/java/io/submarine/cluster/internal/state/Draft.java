package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

import com.google.protobuf.MessageLite;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The next state while a batch of commands makes it. Its parts are persistent
 * collections, so neither a new state nor the {@linkplain #rollBack rollback} of a
 * command copies anything. The feed and the session in use are updated once, at the end.
 * Used by one thread.
 */
final class Draft {

	final String cluster;

	long timeMillis;

	long wallOffsetMillis;

	long revision;

	int formatLevel;

	long dataSet;

	Limits limits;

	TreePMap<String, Entry> entries;

	TreePSet<Expiry> expiries;

	TreePMap<Long, Lease> leases;

	long nextLeaseId;

	/** Up to date after {@link #toState}. Commands use {@link #session}. */
	TreePMap<Long, Session> sessions;

	private long changedSessionId;

	/** The session that was changed last, until it is put into {@link #sessions}. */
	private @Nullable Session changedSession;

	TreePMap<String, MemberStatus> statuses;

	RetainedFeed feed;

	/** The encoded size of all entries, member statuses and results. */
	long encodedBytes;

	/** The number of results in all sessions. */
	long results;

	/** What the entries under {@code _cluster/} count towards the limit of the store. */
	long reservedBytes;

	/** The number of sessions and other leases of the library. */
	int reservedLeases;

	/** The owner of the present command. */
	long owner;

	/** Whether the command stores data of the application. */
	boolean needsSpace;

	/** Whether the command stores entries under {@code _cluster/}. */
	boolean needsReserve;

	/** The size of the entries that the result of the command contains. */
	private long copiedBytes;

	/** The items that are not in the feed yet. */
	private final List<FeedItem> items = new ArrayList<>();

	private FeedItem.@Nullable Builder last;

	/** This draft as it was before the present command. */
	private @Nullable Draft before;

	/** Begins with nothing. */
	Draft(String cluster) {
		this.cluster = cluster;
		this.formatLevel = 1;
		this.limits = DefaultLimits.limits();
		this.entries = TreePMap.empty();
		this.expiries = TreePSet.empty();
		this.leases = TreePMap.empty();
		this.nextLeaseId = 1;
		this.sessions = TreePMap.empty();
		this.statuses = TreePMap.empty();
		this.feed = RetainedFeed.after(0);
	}

	Draft(ClusterState before) {
		this.cluster = before.cluster();
		this.timeMillis = before.timeMillis();
		this.wallOffsetMillis = before.wallOffsetMillis();
		this.revision = before.revision();
		this.formatLevel = before.formatLevel();
		this.dataSet = before.dataSet();
		this.limits = before.limits();
		this.entries = before.entries;
		this.expiries = before.expiries;
		this.leases = before.leases;
		this.nextLeaseId = before.nextLeaseId;
		this.sessions = before.sessions;
		this.statuses = before.statuses;
		this.feed = before.feed;
		this.encodedBytes = before.encodedBytes;
		this.results = before.results;
		this.reservedBytes = before.reservedBytes;
		this.reservedLeases = before.reservedLeases;
	}

	private Draft(Draft source) {
		this.cluster = source.cluster;
		this.feed = source.feed;
		copy(source);
	}

	/** Begins a command. */
	void begin(long commandOwner) {
		this.owner = commandOwner;
		if (this.before == null) {
			this.before = new Draft(this);
		}
		else {
			this.before.copy(this);
		}
		this.needsSpace = false;
		this.needsReserve = false;
		this.copiedBytes = 0;
	}

	/**
	 * Notes that the command stores an entry, or that its session keeps a copy of one.
	 */
	void needSpaceFor(String key) {
		if (Keys.isReserved(key)) {
			this.needsReserve = true;
		}
		else {
			this.needsSpace = true;
		}
	}

	/**
	 * The result of the command contains an entry, and its session keeps the result. Only
	 * small copies may use the reserve, which does not count them.
	 */
	void needSpaceForCopy(Entry entry) {
		needSpaceFor(entry.getKey());
		this.copiedBytes += entry.getSerializedSize();
		this.needsSpace |= this.copiedBytes > Capacity.MAX_COPY_IN_RESERVE;
	}

	/** Undoes all changes since {@link #begin}. */
	void rollBack() {
		copy(Objects.requireNonNull(this.before));
		this.needsSpace = false;
		this.needsReserve = false;
		this.copiedBytes = 0;
		this.last = null;
		this.items.subList((int) (this.revision - this.feed.last()), this.items.size()).clear();
	}

	private void copy(Draft source) {
		this.revision = source.revision;
		this.formatLevel = source.formatLevel;
		this.dataSet = source.dataSet;
		this.limits = source.limits;
		this.entries = source.entries;
		this.expiries = source.expiries;
		this.leases = source.leases;
		this.nextLeaseId = source.nextLeaseId;
		this.sessions = source.sessions;
		this.changedSessionId = source.changedSessionId;
		this.changedSession = source.changedSession;
		this.statuses = source.statuses;
		this.encodedBytes = source.encodedBytes;
		this.results = source.results;
		this.reservedBytes = source.reservedBytes;
		this.reservedLeases = source.reservedLeases;
	}

	/** Adds an item with the next revision to the feed. The caller says what changed. */
	FeedItem.Builder change() {
		flush(true);
		FeedItem.Builder item = FeedItem.newBuilder().setRevision(++this.revision).setTimeMillis(this.timeMillis);
		this.last = item;
		return item;
	}

	/** Ends a batch of the feed: the changes that a reader gets together. */
	void endFeedBatch() {
		flush(false);
	}

	private void flush(boolean more) {
		FeedItem.Builder item = this.last;
		if (item != null) {
			this.items.add((more ? item.setMore(true) : item).build());
			this.last = null;
		}
	}

	/**
	 * Replaces an entry, and updates its lease and its expiry.
	 * @param present the entry as it is; null if there is none
	 * @param next the entry as it will be; null to delete it
	 */
	void replace(String key, @Nullable Entry present, @Nullable Entry next) {
		// Without an entry each of its numbers is 0.
		Entry before = (present != null) ? present : Entry.getDefaultInstance();
		Entry after = (next != null) ? next : Entry.getDefaultInstance();
		this.entries = (next != null) ? this.entries.plus(key, next) : this.entries.minus(key);
		this.encodedBytes += after.getSerializedSize() - before.getSerializedSize();
		if (Keys.isReserved(key)) {
			this.reservedBytes += ((next != null) ? cost(next) : 0) - ((present != null) ? cost(present) : 0);
		}
		if (before.getLeaseId() != after.getLeaseId()) {
			updateLease(before.getLeaseId(), (lease) -> lease.without(key));
			updateLease(after.getLeaseId(), (lease) -> lease.with(key));
		}
		if (before.getExpiresAtMillis() != 0) {
			this.expiries = this.expiries.minus(new Expiry(before.getExpiresAtMillis(), key));
		}
		if (after.getExpiresAtMillis() != 0) {
			this.expiries = this.expiries.plus(new Expiry(after.getExpiresAtMillis(), key));
		}
	}

	void addLease(long id, Lease lease) {
		this.leases = this.leases.plus(id, lease);
		this.reservedLeases += lease.reserved() ? 1 : 0;
	}

	void removeLease(long id, Lease lease) {
		this.leases = this.leases.minus(id);
		this.reservedLeases -= lease.reserved() ? 1 : 0;
	}

	private void updateLease(long id, UnaryOperator<Lease> change) {
		Lease lease = this.leases.get(id);
		if (lease != null) {
			this.leases = this.leases.plus(id, change.apply(lease));
		}
	}

	/** Replaces the last report on a member; null deletes it. */
	void replace(String key, @Nullable MemberStatus next) {
		MemberStatus present = this.statuses.get(key);
		this.encodedBytes += ((next != null) ? next.getSerializedSize() : 0)
				- ((present != null) ? present.getSerializedSize() : 0);
		this.statuses = (next != null) ? this.statuses.plus(key, next) : this.statuses.minus(key);
	}

	@Nullable Session session(long id) {
		return (this.changedSession != null && id == this.changedSessionId) ? this.changedSession
				: this.sessions.get(id);
	}

	/** Replaces the results that a session holds. */
	void replace(long session, Session present, Session next) {
		if (session != this.changedSessionId) {
			updateSessions();
		}
		this.changedSessionId = session;
		this.changedSession = next;
		this.encodedBytes += next.bytes() - present.bytes();
		this.results += next.size() - present.size();
	}

	void removeSession(long id, Session present) {
		replace(id, present, Session.NEW);
		this.changedSession = null;
		this.sessions = this.sessions.minus(id);
	}

	private void updateSessions() {
		if (this.changedSession != null) {
			this.sessions = this.sessions.plus(this.changedSessionId, this.changedSession);
			this.changedSession = null;
		}
	}

	/** The bytes that count towards the limit of the store. */
	long storeBytes() {
		return StoreCost.of(this.encodedBytes, this.entries.size() + this.statuses.size() + this.results);
	}

	/** The bytes by which one more object would raise {@link #storeBytes()}. */
	long cost(MessageLite message) {
		return StoreCost.of(message.getSerializedSize(), 1);
	}

	/** Adds the new items to the feed, and trims it. Only between two commands. */
	void updateFeed() {
		this.feed = this.feed.append(this.items).trim(this.limits.getFeedMaxItems(), this.limits.getFeedMaxBytes());
		this.items.clear();
	}

	ClusterState toState() {
		updateFeed();
		updateSessions();
		return new ClusterState(this);
	}

}
