package io.submarine.cluster.internal.protocol;

/**
 * The calls that a server answers, whether they come from another process or from its
 * own. The server's engine implements this interface. So does a {@link Connection} to a
 * remote server.
 * <p>
 * Thread-safe. No method blocks, and none throws an exception because of a failure in the
 * cluster. Receivers are called on threads that must not block.
 */
public interface ClusterService {

	/**
	 * Sends a request. The requests of one thread are submitted in their order.
	 * @param request the request; the caller chooses its id, and the reply has the same
	 * @param receiver called exactly once
	 */
	void call(CallRequest request, ReplyReceiver receiver);

	/**
	 * Reads all entries under a prefix at one revision, in pages.
	 * @param request the prefix, and how to read
	 * @param receiver receives the pages
	 * @return requests pages; none is sent before the first
	 * {@link StreamCall#request(int)}
	 */
	StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver);

	/**
	 * Reads the feed from a revision on, in chunks.
	 * @param request the revision, and which items to read
	 * @param receiver receives the chunks
	 * @return requests chunks; none is sent before the first
	 * {@link StreamCall#request(int)}
	 */
	StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver);

}
