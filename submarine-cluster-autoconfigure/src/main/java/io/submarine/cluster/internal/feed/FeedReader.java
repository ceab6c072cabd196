package io.submarine.cluster.internal.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;

/**
 * Reads the feed of one cluster: in the process of a server from that server, elsewhere
 * from the server that the client is connected to. Thread-safe.
 */
public final class FeedReader {

	/** Asks for as little as possible: only the revision of the answer is used. */
	private static final Query END = Query.newBuilder()
		.setList(ListQuery.newBuilder().setPrefix("_cluster/end").setLimit(1))
		.build();

	private final ClusterClient client;

	public FeedReader(ClusterClient client) {
		this.client = client;
	}

	/**
	 * Finds the end of the feed by a linearizable read: changes committed before this
	 * call are before that position, and changes committed after the answer are behind
	 * it. Does not block.
	 * @param timeout the time limit
	 * @return the cursor; fails with a {@link io.submarine.cluster.ReadFailedException}
	 * if the cluster does not answer in time
	 */
	public CompletableFuture<FeedCursor> end(Duration timeout) {
		String what = "find the end of the feed";
		return ReplyReader
			.ofRead(what, this.client.query(what, END, timeout),
					(reply) -> FeedCursor.after(reply.getRevision()).in(reply.getDataSet()))
			.toFuture(this.client.callbacks());
	}

	/**
	 * Begins to read, and calls the listener on the client's threads for watches. Returns
	 * at once: the first items arrive when a server is found.
	 * @param filter the changes to read
	 * @param cursor the position to begin at
	 * @param listener receives what is read
	 * @return the subscription, which the caller closes
	 */
	public FeedSubscription subscribe(FeedFilter filter, FeedCursor cursor, FeedListener listener) {
		return subscribe(filter, cursor, listener, this.client.watchers());
	}

	/**
	 * Begins to read, and calls the listener on an executor.
	 * @param filter the changes to read
	 * @param cursor the position to begin at
	 * @param listener receives what is read
	 * @param executor where the listener is called; reading ends when it rejects a task
	 * @return the subscription, which the caller closes
	 */
	public FeedSubscription subscribe(FeedFilter filter, FeedCursor cursor, FeedListener listener, Executor executor) {
		FeedSubscription subscription = new FeedSubscription(cursor, listener, executor, this.client.callbacks());
		subscription.start(this.client, filter.request(cursor));
		return subscription;
	}

}
