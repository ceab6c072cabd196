package io.submarine.cluster.internal.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * Decides which change feed items a {@link FeedRequest} selects. The request of a client
 * can contain the prefixes of thousands of watches, so a key is matched with a binary
 * search. This class is immutable.
 */
public final class FeedSelector {

	private final FeedRequest request;

	private final List<String> prefixes;

	public FeedSelector(FeedRequest request) {
		this.request = request;
		this.prefixes = minimal(request.getPrefixesList());
	}

	/**
	 * Sorts prefixes, and drops those that start with another one. The only prefix that
	 * can then match a key is the last one that does not sort after the key.
	 * @param prefixes the prefixes in any order
	 * @return the fewest prefixes that select the same keys
	 */
	public static List<String> minimal(Collection<String> prefixes) {
		List<String> kept = new ArrayList<>();
		for (String prefix : prefixes.stream().sorted().toList()) {
			if (kept.isEmpty() || !prefix.startsWith(kept.getLast())) {
				kept.add(prefix);
			}
		}
		return List.copyOf(kept);
	}

	/**
	 * Returns the prefixes of the request.
	 * @return the prefixes, of which at most one matches any key
	 */
	public List<String> prefixes() {
		return this.prefixes;
	}

	public boolean selects(FeedItem item) {
		return switch (item.getItemCase()) {
			case PUT -> !this.request.getWithoutPuts() && selectsKey(item.getPut().getKey());
			case DELETION -> selectsKey(item.getDeletion().getKey());
			case EVENT -> this.request.getEvents() && matches(this.request.getMemberId(), item.getEvent().getTarget())
					&& matches(this.request.getMemberKind(), item.getEvent().getTargetKind());
			case MEMBER -> this.request.getMemberChanges();
			case ITEM_NOT_SET -> false;
		};
	}

	/**
	 * Returns whether this selector selects every item that another request selects.
	 * @param other the other request
	 * @return {@code true} if a stream with this selector can serve the other request
	 */
	public boolean covers(FeedRequest other) {
		FeedRequest own = this.request;
		boolean puts = !own.getWithoutPuts() || other.getWithoutPuts() || other.getPrefixesCount() == 0;
		boolean events = own.getEvents()
				&& (own.getMemberId().isEmpty() || own.getMemberId().equals(other.getMemberId()))
				&& (own.getMemberKind().isEmpty() || own.getMemberKind().equals(other.getMemberKind()));
		return puts && (events || !other.getEvents()) && (own.getMemberChanges() || !other.getMemberChanges())
				&& other.getPrefixesList().stream().allMatch(this::selectsKey);
	}

	private boolean selectsKey(String key) {
		int found = Collections.binarySearch(this.prefixes, key);
		return found >= 0 || (found < -1 && key.startsWith(this.prefixes.get(-found - 2)));
	}

	/**
	 * Returns whether an event's target includes the reader. A reader that does not
	 * identify itself as a member receives all events.
	 */
	private static boolean matches(String reader, String target) {
		return reader.isEmpty() || target.isEmpty() || reader.equals(target);
	}

}
