package io.submarine.cluster.internal.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.submarine.cluster.internal.protocol.ListResult;
import io.submarine.cluster.internal.protocol.MembersResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;

/**
 * All answers to a query for entries or members, for a reader that follows the feed
 * afterwards. No page is older than the one before it, so the feed from {@link #cursor}
 * on has every change that a page lacks. This needs no stream, unlike a read at one
 * revision, and a connection has few of them.
 *
 * @param replies at least one, in the order of their keys
 */
public record Pages(List<QueryReply> replies) {

	/** Sends a query, and again for each further page. */
	public static CompletableFuture<Pages> read(Query query, Function<Query, CompletableFuture<QueryReply>> send) {
		return read(query, send, new ArrayList<>());
	}

	private static CompletableFuture<Pages> read(Query query, Function<Query, CompletableFuture<QueryReply>> send,
			List<QueryReply> replies) {
		return send.apply(query).thenCompose((page) -> {
			replies.add(page);
			Query.Builder next = query.toBuilder().setMinRevision(page.getRevision());
			ListResult entries = page.getList();
			MembersResult members = page.getMembers();
			if (entries.getMore()) {
				next.getListBuilder().setAfter(entries.getEntries(entries.getEntriesCount() - 1).getKey());
			}
			else if (members.getMore() && members.getMembersCount() > 0) {
				next.getMembersBuilder()
					.setAfter(members.getMembers(members.getMembersCount() - 1).getEntry().getKey());
			}
			else {
				return CompletableFuture.completedFuture(new Pages(replies));
			}
			return read(next.build(), send, replies);
		});
	}

	/** The position after the first page. */
	public FeedCursor cursor() {
		return FeedCursor.after(this.replies.get(0).getRevision()).in(this.replies.get(0).getDataSet());
	}

}
