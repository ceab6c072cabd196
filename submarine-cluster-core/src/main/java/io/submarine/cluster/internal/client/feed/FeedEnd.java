package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.client.CallbackPool;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;

/**
 * Finds the current end of the change feed, which is the starting position for a reader
 * that wants only new changes.
 */
public final class FeedEnd {

	/**
	 * A query that returns as little data as possible, because only the revision and the
	 * history ID of the response are used.
	 */
	private static final Query END = Query.newBuilder()
		.setList(ListQuery.newBuilder().setPrefix("_cluster/end").setLimit(1))
		.build();

	private FeedEnd() {
	}

	/**
	 * Finds the end of the change feed with a linearizable read. Changes that were
	 * committed before this call precede the returned position, and changes that are
	 * committed after the response follow it. This method does not block.
	 * @param client the client that sends the query
	 * @param timeout the maximum time to wait for the response
	 * @return a future for the cursor, which fails with a
	 * {@link io.submarine.cluster.ReadFailedException} if the cluster does not respond in
	 * time
	 */
	public static CompletableFuture<FeedCursor> find(ClusterClient client, Duration timeout) {
		String what = "find the end of the change feed";
		return ReplyReader
			.ofRead(what, client.query(what, END, timeout),
					(reply) -> FeedCursor.after(reply.getRevision()).in(reply.getHistory()))
			.toFuture(client.callbacks(CallbackPool.SERVICE));
	}

}
