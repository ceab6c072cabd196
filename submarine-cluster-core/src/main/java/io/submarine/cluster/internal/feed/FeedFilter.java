package io.submarine.cluster.internal.feed;

import java.util.List;

import io.submarine.cluster.internal.protocol.FeedRequest;

/**
 * Selects the changes that a reader wants. The server does not send the others.
 * Immutable: each method returns a changed copy.
 */
public final class FeedFilter {

	private final FeedRequest wanted;

	private FeedFilter(FeedRequest.Builder wanted) {
		this.wanted = wanted.build();
	}

	/**
	 * Selects no changes, for the other methods to add some.
	 * @return the filter
	 */
	public static FeedFilter nothing() {
		return new FeedFilter(FeedRequest.newBuilder());
	}

	/**
	 * Selects changes of the entries whose keys begin with one of some prefixes.
	 * @param prefixes the prefixes; an empty one for all entries
	 * @return a changed copy
	 */
	public FeedFilter withEntries(String... prefixes) {
		return new FeedFilter(this.wanted.toBuilder().clearPrefixes().addAllPrefixes(List.of(prefixes)));
	}

	/**
	 * Spares the reader the puts of its entries, as far as the server can.
	 * @return a changed copy
	 */
	public FeedFilter withoutPuts() {
		return new FeedFilter(this.wanted.toBuilder().setWithoutPuts(true));
	}

	/**
	 * Selects all events, whatever member they are addressed to.
	 * @return a changed copy
	 */
	public FeedFilter withEvents() {
		return withEventsFor("", "");
	}

	/**
	 * Selects the events that are addressed to a member, to its kind, or to all.
	 * @param memberId the member's id
	 * @param memberKind the member's kind
	 * @return a changed copy
	 */
	public FeedFilter withEventsFor(String memberId, String memberKind) {
		return new FeedFilter(this.wanted.toBuilder().setEvents(true).setMemberId(memberId).setMemberKind(memberKind));
	}

	/**
	 * Selects changes of members: they join or leave, or their heartbeats fail.
	 * @return a changed copy
	 */
	public FeedFilter withMemberChanges() {
		return new FeedFilter(this.wanted.toBuilder().setMemberChanges(true));
	}

	FeedRequest request(FeedCursor cursor) {
		return this.wanted.toBuilder().setFromDataSet(cursor.dataSet()).setFromRevision(cursor.nextRevision()).build();
	}

}
