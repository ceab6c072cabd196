package io.submarine.cluster.internal.client.feed;

import java.util.List;

import io.submarine.cluster.internal.protocol.FeedRequest;

/**
 * Selects the changes that a reader of the change feed wants to receive. Changes that no
 * reader of an instance selects are not sent over the network. Filters are immutable, and
 * each {@code with...} method returns a modified copy.
 *
 * @param wanted the selection, without a position
 * @param singleKey whether the prefixes are complete keys
 */
public record FeedFilter(FeedRequest wanted, boolean singleKey) {

	private FeedFilter(FeedRequest.Builder wanted) {
		this(wanted.build(), false);
	}

	/**
	 * Returns a filter for one entry. The reader must still tolerate changes to longer
	 * keys that start with the given key.
	 * @param key the key of the entry
	 * @return the filter
	 */
	public static FeedFilter ofKey(String key) {
		return new FeedFilter(FeedRequest.newBuilder().addPrefixes(key).build(), true);
	}

	/**
	 * Returns a filter that selects no changes. Use the {@code with...} methods to add
	 * the changes that you want.
	 * @return an empty filter
	 */
	public static FeedFilter nothing() {
		return new FeedFilter(FeedRequest.newBuilder());
	}

	/**
	 * Selects changes to the entries whose keys start with one of the given prefixes.
	 * @param prefixes the key prefixes, where an empty prefix matches all entries
	 * @return a modified copy of this filter
	 */
	public FeedFilter withEntries(String... prefixes) {
		return new FeedFilter(this.wanted.toBuilder().clearPrefixes().addAllPrefixes(List.of(prefixes)));
	}

	/**
	 * Asks the server to send only the deletions of the selected entries and to omit the
	 * puts.
	 * @return a modified copy of this filter
	 */
	public FeedFilter withoutPuts() {
		return new FeedFilter(this.wanted.toBuilder().setWithoutPuts(true));
	}

	/**
	 * Selects all events, regardless of which member they are addressed to.
	 * @return a modified copy of this filter
	 */
	public FeedFilter withEvents() {
		return withEventsFor("", "");
	}

	/**
	 * Selects the events that are addressed to the given member, to all members of its
	 * kind, or to all members.
	 * @param memberId the ID of the member
	 * @param memberKind the kind of the member
	 * @return a modified copy of this filter
	 */
	public FeedFilter withEventsFor(String memberId, String memberKind) {
		return new FeedFilter(this.wanted.toBuilder().setEvents(true).setMemberId(memberId).setMemberKind(memberKind));
	}

	/**
	 * Selects member changes, which report that a member has joined or left, or that its
	 * heartbeats have stopped or resumed.
	 * @return a modified copy of this filter
	 */
	public FeedFilter withMemberChanges() {
		return new FeedFilter(this.wanted.toBuilder().setMemberChanges(true));
	}

	FeedRequest request(FeedCursor cursor) {
		return this.wanted.toBuilder().setFromHistory(cursor.history()).setFromRevision(cursor.nextRevision()).build();
	}

}
