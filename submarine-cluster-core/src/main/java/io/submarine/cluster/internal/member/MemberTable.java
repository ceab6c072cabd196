package io.submarine.cluster.internal.member;

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.MemberChange;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.member.MemberEvent;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import tools.jackson.databind.node.ObjectNode;

/**
 * An immutable snapshot of all members at one revision, keyed by the key of each member's
 * entry. Applying changes from the change feed produces a new table and the corresponding
 * member events.
 */
record MemberTable(String cluster, TreePMap<String, Known> members, long revision) {

	static MemberTable empty(String cluster) {
		return new MemberTable(cluster, TreePMap.empty(), 0);
	}

	@Nullable Known find(String id) {
		Known server = find(ClusterMember.Kind.SERVER, id);
		return (server != null) ? server : find(ClusterMember.Kind.CLIENT, id);
	}

	@Nullable Known find(ClusterMember.Kind kind, String id) {
		return this.members.get(((kind == ClusterMember.Kind.SERVER) ? MemberKeys.SERVERS : MemberKeys.CLIENTS) + id);
	}

	/**
	 * Returns the table that results from applying the given changes, which must be in
	 * revision order. Passes the resulting member events to {@code events}.
	 */
	MemberTable after(List<FeedItem> items, Consumer<MemberEvent> events) {
		TreePMap<String, Known> next = this.members;
		long newest = this.revision;
		for (FeedItem item : items) {
			newest = Math.max(newest, item.getRevision());
			if (item.hasPut() && MemberKeys.isMember(item.getPut().getKey())) {
				next = put(next, item, events);
			}
			else if (item.hasDeletion()) {
				next = deleted(next, item, events);
			}
			else if (item.hasMember()) {
				next = reported(next, item, events);
			}
		}
		return new MemberTable(this.cluster, next, newest);
	}

	private TreePMap<String, Known> put(TreePMap<String, Known> present, FeedItem item, Consumer<MemberEvent> events) {
		Entry put = item.getPut();
		Known before = present.get(put.getKey());
		State state = State.UP;
		MemberEvent.Kind kind = MemberEvent.Kind.JOINED;
		if (before != null && before.member().incarnation() == put.getLeaseId()) {
			state = before.member().state();
			kind = MemberEvent.Kind.CHANGED;
		}
		Known after = Known.of(this.cluster, put.getKey(), put.getValue(), put.getLeaseId(),
				Instant.ofEpochMilli(item.getTimeMillis()), state);
		events.accept(new MemberEvent(kind, after.member(), item.getRevision()));
		return present.plus(put.getKey(), after);
	}

	private static TreePMap<String, Known> deleted(TreePMap<String, Known> present, FeedItem item,
			Consumer<MemberEvent> events) {
		Deletion deleted = item.getDeletion();
		Known before = present.get(deleted.getKey());
		if (before == null) {
			return present;
		}
		MemberEvent.Kind kind = (deleted.getCause() == Deletion.Cause.LEASE_EXPIRED) ? MemberEvent.Kind.LOST
				: MemberEvent.Kind.LEFT;
		events.accept(new MemberEvent(kind, before.member(), item.getRevision()));
		return present.minus(deleted.getKey());
	}

	/**
	 * Applies a {@code SUSPECT} or {@code RECOVERED} change. Other kinds of member
	 * changes are ignored, because their events are derived from the put or deletion of
	 * the member's entry.
	 */
	private static TreePMap<String, Known> reported(TreePMap<String, Known> present, FeedItem item,
			Consumer<MemberEvent> events) {
		MemberChange changed = item.getMember();
		boolean suspect = changed.getKind() == MemberChange.Kind.SUSPECT;
		Known before = present.get(changed.getKey());
		if ((!suspect && changed.getKind() != MemberChange.Kind.RECOVERED) || before == null
				|| before.member().incarnation() != changed.getLeaseId()) {
			return present;
		}
		Known after = before.with(suspect ? State.SUSPECT : Draining.stateOf(before.record()));
		events.accept(new MemberEvent(suspect ? MemberEvent.Kind.SUSPECT : MemberEvent.Kind.RECOVERED, after.member(),
				item.getRevision()));
		return present.plus(changed.getKey(), after);
	}

	/**
	 * Emits the member events that describe the differences between two tables. All
	 * events carry the revision of the {@code after} table.
	 */
	static void difference(MemberTable before, MemberTable after, Consumer<MemberEvent> events) {
		for (Known old : before.members.values()) {
			if (!after.members.containsKey(old.key())) {
				events.accept(new MemberEvent(MemberEvent.Kind.LOST, old.member(), after.revision));
			}
		}
		for (Known now : after.members.values()) {
			Known old = before.members.get(now.key());
			Consumer<MemberEvent.Kind> emit = (kind) -> events
				.accept(new MemberEvent(kind, now.member(), after.revision));
			boolean wasSuspect = false;
			if (old == null || old.member().incarnation() != now.member().incarnation()) {
				emit.accept(MemberEvent.Kind.JOINED);
			}
			else {
				wasSuspect = old.isSuspect();
				if (!old.record().equals(now.record())) {
					emit.accept(MemberEvent.Kind.CHANGED);
				}
			}
			if (now.isSuspect() != wasSuspect) {
				emit.accept(wasSuspect ? MemberEvent.Kind.RECOVERED : MemberEvent.Kind.SUSPECT);
			}
		}
	}

	/**
	 * A member together with its JSON record. The JSON object is shared and must never be
	 * modified.
	 */
	record Known(String key, ClusterMember member, ObjectNode record) {

		/** Parses a record, which decides about the state unless that is suspect. */
		static Known of(String cluster, String key, ByteString json, long lease, Instant registeredAt, State state) {
			ObjectNode record = MemberRecord.parse(key, json);
			return new Known(key, MemberRecord.member(cluster, key, record,
					(state == State.SUSPECT) ? state : Draining.stateOf(record), lease, registeredAt), record);
		}

		private boolean isSuspect() {
			return this.member.state() == State.SUSPECT;
		}

		private Known with(State state) {
			ClusterMember old = this.member;
			return new Known(this.key, new ClusterMember(old.id(), old.kind(), old.cluster(), old.host(), old.port(),
					old.uri(), state, old.incarnation(), old.startedAt(), old.attributes()), this.record);
		}

	}

}
