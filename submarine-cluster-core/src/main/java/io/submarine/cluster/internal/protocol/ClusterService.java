package io.submarine.cluster.internal.protocol;

/**
 * The calls that a server handles, whether they come from another instance or from the
 * client in the same process. Implemented by the server's engine and by a
 * {@link Connection} to a remote server.
 * <p>
 * Implementations are thread-safe. No method blocks, and no method throws an exception
 * because of a failure in the cluster; such failures are reported to the receiver.
 * Receivers are called on threads that must not be blocked.
 */
public interface ClusterService {

	/**
	 * Sends a request. Requests sent by the same thread are submitted in the order of the
	 * calls.
	 * @param request the request; the caller chooses the request ID, and the reply
	 * carries the same ID
	 * @param receiver the callback for the reply or the failure, called exactly once
	 */
	void call(CallRequest request, ReplyReceiver receiver);

	/**
	 * Opens a stream that returns all entries under a key prefix, in pages. All pages are
	 * read at the same revision.
	 * @param request the prefix and the read options
	 * @param receiver the callback that receives the pages
	 * @return a handle for requesting pages; no page is sent before the first call to
	 * {@link StreamCall#request(int)}
	 */
	StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver);

	/**
	 * Opens a stream that returns the change feed in chunks, starting at a given
	 * revision.
	 * @param request the start revision and the filter that selects the items
	 * @param receiver the callback that receives the chunks
	 * @return a handle for requesting chunks; no chunk is sent before the first call to
	 * {@link StreamCall#request(int)}
	 */
	StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver);

	/**
	 * Opens a stream of topic messages. By default, the service has no relay and the
	 * stream fails.
	 * @param request the identity of the listener
	 * @param receiver the callback that receives the batches
	 * @return a handle for requesting batches
	 */
	default StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		receiver.onFailure(new LinkException("no topic relay is available on this connection", false, null));
		return StreamCall.ENDED;
	}

}
