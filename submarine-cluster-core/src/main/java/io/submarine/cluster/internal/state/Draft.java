package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

import com.google.protobuf.MessageLite;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The mutable working copy from which the next state is built while a batch of commands
 * is applied. The fields hold persistent (immutable, structurally shared) collections, so
 * neither creating a state nor {@linkplain #rollBack rolling back} a command copies any
 * data. Changes to the change feed are buffered and merged once, at the end of the batch.
 * A draft must only be used by one thread.
 */
final class Draft {

	private static final long MAX_MILLIS = (1L << 52) / 1000;

	final String cluster;

	/**
	 * The index of the row of the SQL log that is being applied, or 0 for a Raft log
	 * entry.
	 */
	long row;

	/**
	 * The lowest revision that a change may receive.
	 */
	long minRevision;

	long timeMillis;

	long wallOffsetMillis;

	long revision;

	int formatLevel = 1;

	long history;

	Limits limits = DefaultLimits.limits();

	TreePMap<String, Entry> entries = TreePMap.empty();

	TreePSet<Expiry> expiries = TreePSet.empty();

	TransientStore transients = TransientStore.EMPTY;

	TaskStore tasks = TaskStore.EMPTY;

	TreePMap<String, RelayedIds> outboxes = TreePMap.empty();

	/**
	 * The HTTP sessions that have expired or were evicted during this batch.
	 */
	final List<EndedSession> endedSessions = new ArrayList<>();

	/**
	 * The keys of the transient entries that the current command has written, which must
	 * not be evicted to make room for that command.
	 */
	final List<String> writtenTransients = new ArrayList<>();

	TreePMap<Long, Lease> leases = TreePMap.empty();

	long nextLeaseId = 1;

	TreePMap<Long, Session> sessions = TreePMap.empty();

	TreePMap<String, MemberStatus> statuses = TreePMap.empty();

	RetainedFeed feed;

	List<Incident> incidents = List.of();

	/**
	 * The total encoded size of all entries, member statuses and cached session results.
	 */
	long encodedBytes;

	/**
	 * The total number of cached results in all sessions.
	 */
	long results;

	/**
	 * The number of bytes that the entries under {@code _cluster/} contribute to the
	 * store size.
	 */
	long reservedBytes;

	/**
	 * The number of sessions and other leases that the library uses internally.
	 */
	int reservedLeases;

	/**
	 * The owner ID of the current command (see {@link Ownership}).
	 */
	long owner;

	/**
	 * Whether the current command stores application data, which is subject to the
	 * regular store size limit.
	 */
	boolean needsSpace;

	/**
	 * Whether the current command stores entries under {@code _cluster/}, which may use
	 * the reserve beyond the store size limit.
	 */
	boolean needsReserve;

	/**
	 * The total size of the entries that are copied into the result of the current
	 * command.
	 */
	private long copiedBytes;

	/**
	 * The new change feed items that have not been appended to {@link #feed} yet.
	 */
	private final List<FeedItem> items = new ArrayList<>();

	private int itemsBeforeCommand;

	private FeedItem.@Nullable Builder last;

	/**
	 * The contents of this draft from before the current command, which a rollback
	 * restores.
	 */
	private @Nullable ClusterState before;

	/**
	 * Creates an empty draft with the default limits.
	 */
	Draft(String cluster) {
		this.cluster = cluster;
		this.feed = RetainedFeed.after(0);
	}

	Draft(ClusterState state) {
		this.cluster = state.cluster();
		this.feed = state.feed();
		load(state);
	}

	/**
	 * Converts a time to the microseconds from which revisions and lease IDs continue.
	 * The result is capped, so that these numbers stay below 2^53 even if the clock is
	 * wrong. JSON parsers represent integers exactly only up to that value.
	 */
	static long micros(long millis) {
		return Math.min(millis, MAX_MILLIS) * 1000;
	}

	/**
	 * Starts a command, and saves the current contents of the draft so that the command
	 * can be rolled back.
	 */
	void begin(long commandOwner) {
		this.owner = commandOwner;
		this.itemsBeforeCommand = this.items.size();
		this.before = current();
		forgetNeeds();
	}

	private void forgetNeeds() {
		this.needsSpace = false;
		this.needsReserve = false;
		this.copiedBytes = 0;
		this.writtenTransients.clear();
	}

	@Nullable Entry get(String key) {
		return key.startsWith(TaskKeys.CLAIMS) ? this.tasks.claimEntry(key)
				: (Keys.isTransient(key) ? this.transients.entries() : this.entries).get(key);
	}

	/**
	 * Returns the number of bytes that a quota used before the current command.
	 */
	long quotaBytesBefore(Quota quota) {
		return Objects.requireNonNull(this.before).transients().usage(quota).bytes();
	}

	/**
	 * Records that the current command stores an entry with the given key, or that its
	 * session caches a copy of that entry. The key determines whether the command may use
	 * the reserve.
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
	 * Records that the result of the current command contains a copy of an entry, which
	 * takes up space because the session caches the result. When the store is full,
	 * commands for locks and members may still use a reserved amount of space. The size
	 * limit of that reserve does not account for cached copies, so a command whose copies
	 * exceed {@link Capacity#MAX_COPY_IN_RESERVE} must fit into the regular store
	 * instead.
	 */
	void needSpaceForCopy(Entry entry) {
		needSpaceFor(entry.getKey());
		this.copiedBytes += entry.getSerializedSize();
		this.needsSpace |= this.copiedBytes > Capacity.MAX_COPY_IN_RESERVE;
	}

	/** Undoes all changes since {@link #begin}. */
	void rollBack() {
		load(Objects.requireNonNull(this.before));
		forgetNeeds();
		this.endedSessions.removeIf((ended) -> ended.number() > this.transients.endedSessions());
		this.last = null;
		this.items.subList(this.itemsBeforeCommand, this.items.size()).clear();
	}

	/** Leaves out the change feed, which no command modifies directly. */
	private void load(ClusterState state) {
		this.timeMillis = state.timeMillis();
		this.wallOffsetMillis = state.wallOffsetMillis();
		this.revision = state.revision();
		this.formatLevel = state.formatLevel();
		this.history = state.history();
		this.limits = state.limits();
		this.entries = state.entries();
		this.expiries = state.expiries();
		this.transients = state.transients();
		this.tasks = state.tasks();
		this.outboxes = state.outboxes();
		this.leases = state.leases();
		this.nextLeaseId = state.nextLeaseId();
		this.sessions = state.sessions();
		this.statuses = state.statuses();
		this.incidents = state.incidents();
		this.encodedBytes = state.encodedBytes();
		this.results = state.results();
		this.reservedBytes = state.reservedBytes();
		this.reservedLeases = state.reservedLeases();
	}

	/**
	 * Returns the revision of the next change. Revisions that are far behind the clock
	 * skip ahead to it once, so that a cluster that has started empty does not reuse the
	 * fencing tokens of an earlier history.
	 */
	long nextRevision() {
		long clock = micros(this.timeMillis + Math.max(0, this.wallOffsetMillis));
		boolean skip = this.revision < clock / 2 && FormatLevel.SECOND.appliesAt(this.formatLevel);
		return Math.max(skip ? clock : this.revision + 1, this.minRevision);
	}

	/**
	 * Adds a change feed item with the next revision, and returns its builder so that the
	 * caller can describe the change.
	 */
	FeedItem.Builder change() {
		flush(true);
		this.revision = nextRevision();
		FeedItem.Builder item = FeedItem.newBuilder().setRevision(this.revision).setTimeMillis(this.timeMillis);
		this.last = item;
		return item;
	}

	/**
	 * Ends the current feed batch, which is a group of changes that readers always
	 * receive together.
	 */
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
	 * Creates, replaces or deletes an entry, and updates the size accounting, the keys
	 * attached to leases, and the expiry index.
	 * @param present the current entry, or {@code null} if the key does not exist
	 * @param next the new entry, or {@code null} to delete the entry
	 */
	void replace(String key, @Nullable Entry present, @Nullable Entry next) {
		if (Keys.isTransient(key)) {
			this.transients = this.transients.replace(key, present, next);
			return;
		}
		// Represent a missing entry by the default instance, in which all numeric fields
		// are 0.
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

	void updateLease(long id, UnaryOperator<Lease> change) {
		Lease lease = this.leases.get(id);
		if (lease != null) {
			this.leases = this.leases.plus(id, change.apply(lease));
		}
	}

	/**
	 * Replaces the last reported status of a member, or deletes the status if
	 * {@code next} is {@code null}.
	 */
	void replace(String key, @Nullable MemberStatus next) {
		MemberStatus present = this.statuses.get(key);
		this.encodedBytes += ((next != null) ? next.getSerializedSize() : 0)
				- ((present != null) ? present.getSerializedSize() : 0);
		this.statuses = (next != null) ? this.statuses.plus(key, next) : this.statuses.minus(key);
	}

	/**
	 * Replaces a session with a version that holds different cached results, and updates
	 * the size accounting.
	 */
	void replace(long session, Session present, Session next) {
		this.sessions = this.sessions.plus(session, next);
		this.encodedBytes += next.bytes() - present.bytes();
		this.results += next.size() - present.size();
	}

	void removeSession(long id, Session present) {
		replace(id, present, Session.NEW);
		this.sessions = this.sessions.minus(id);
	}

	/**
	 * Returns the number of bytes that count toward the store size limit.
	 */
	long storeBytes() {
		return StoreCost.of(this.encodedBytes, this.entries.size() + this.statuses.size() + this.results)
				+ this.tasks.jobBytes();
	}

	/**
	 * Returns the number of bytes that storing the given message would add to
	 * {@link #storeBytes()}.
	 */
	long cost(MessageLite message) {
		return StoreCost.of(message.getSerializedSize(), 1);
	}

	/**
	 * Appends the buffered items to the change feed and trims the change feed to its
	 * limits. Must not be called while a command is in progress.
	 */
	void updateFeed() {
		this.feed = this.feed.append(this.items).trim(this.limits.getFeedMaxItems(), this.limits.getFeedMaxBytes());
		this.items.clear();
	}

	ClusterState toState() {
		updateFeed();
		return current();
	}

	/** Returns the contents of this draft without the buffered change feed items. */
	ClusterState current() {
		return new ClusterState(this.cluster, this.timeMillis, this.wallOffsetMillis, this.revision, this.formatLevel,
				this.history, this.limits, this.entries, this.expiries, this.transients, this.tasks, this.outboxes,
				this.leases, this.nextLeaseId, this.sessions, this.statuses, this.feed, this.incidents,
				this.encodedBytes, this.results, this.reservedBytes, this.reservedLeases);
	}

}
