package io.submarine.cluster.internal.state;

import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.MemberKeys;

/**
 * Records crashes for the console. The change feed cannot serve that purpose, because a
 * restore drops the feed and a busy application overwrites it within minutes. Incidents
 * take no revision and do not count toward the store size, so their number and size are
 * limited.
 */
final class Incidents {

	static final int MAX_COUNT = 30;

	private static final int MAX_RECORD_BYTES = 1024;

	private Incidents() {
	}

	/**
	 * Records that the owner of an entry has disappeared without deleting the entry. Does
	 * nothing unless the entry is a member.
	 */
	static void abandoned(Draft draft, Entry entry) {
		if (MemberKeys.isMember(entry.getKey())) {
			Incident.Builder incident = Incident.newBuilder().setMemberKey(entry.getKey());
			if (entry.getValue().size() <= MAX_RECORD_BYTES) {
				incident.setMemberRecord(entry.getValue());
			}
			add(draft, incident.setKind(Incident.Kind.MEMBER_LOST));
		}
	}

	private static void add(Draft draft, Incident.Builder incident) {
		List<Incident> before = draft.incidents;
		draft.incidents = Stream
			.concat(before.stream().skip(Math.max(0, before.size() + 1 - MAX_COUNT)),
					Stream.of(incident.setWallMillis(draft.timeMillis + draft.wallOffsetMillis).build()))
			.toList();
	}

}
