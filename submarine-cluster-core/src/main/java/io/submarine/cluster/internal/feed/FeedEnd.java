package io.submarine.cluster.internal.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;

/** Where a reader begins that wants only new changes. */
public final class FeedEnd {

	/** Asks for as little as possible: only the revision of the answer is used. */
	private static final Query END = Query.newBuilder()
		.setList(ListQuery.newBuilder().setPrefix("_cluster/end").setLimit(1))
		.build();

	private FeedEnd() {
	}

	/**
	 * Finds the end of the feed by a linearizable read: changes committed before this
	 * call are before that position, and changes committed after the answer are behind
	 * it. Does not block.
	 * @param client the client that asks
	 * @param timeout the time limit
	 * @return the cursor; fails with a {@link io.submarine.cluster.ReadFailedException}
	 * if the cluster does not answer in time
	 */
	public static CompletableFuture<FeedCursor> find(ClusterClient client, Duration timeout) {
		String what = "find the end of the feed";
		return ReplyReader
			.ofRead(what, client.query(what, END, timeout),
					(reply) -> FeedCursor.after(reply.getRevision()).in(reply.getDataSet()))
			.toFuture(client.callbacks());
	}

}
