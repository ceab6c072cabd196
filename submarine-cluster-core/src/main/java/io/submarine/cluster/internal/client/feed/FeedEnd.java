package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;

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
		return read(client, END, timeout, FeedEnd::cursor);
	}

	/**
	 * Finds where the change feed ended at an earlier reading of the client's monotonic
	 * clock, when the client may not have been connected yet. The result can be too early
	 * by the latency of the requests.
	 */
	public static CompletableFuture<FeedCursor> findAt(ClusterClient client, long nanos, Duration timeout) {
		// The write changes nothing, but advances the log time of an idle cluster, whose
		// last changes would otherwise appear to be recent. They are redelivered if it
		// fails.
		Command tick = Command.newBuilder().setDelete(Delete.newBuilder().setKey(Keys.PUBLISHERS + "none")).build();
		return client.write("read the cluster's clock", tick, timeout)
			.handle((reply, failure) -> END.toBuilder().setChangesSinceMillis(Long.MAX_VALUE).build())
			.thenCompose((now) -> read(client, now, timeout,
					(reply) -> reply.getTimeMillis() - (client.scheduler().clock().nanoTime() - nanos) / 1_000_000))
			.thenCompose((millis) -> read(client, END.toBuilder().setChangesSinceMillis(millis).build(), timeout,
					FeedEnd::cursor));
	}

	private static FeedCursor cursor(QueryReply reply) {
		long first = reply.getFirstRevision();
		return new FeedCursor(reply.getHistory(), (first > 0) ? first : reply.getRevision() + 1);
	}

	private static <T> CompletableFuture<T> read(ClusterClient client, Query query, Duration timeout,
			Function<QueryReply, T> result) {
		String what = "find the end of the change feed";
		return ReplyReader.ofRead(what, client.query(what, query, timeout), result).toFuture(client.services());
	}

}
