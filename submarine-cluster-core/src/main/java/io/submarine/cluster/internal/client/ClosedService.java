package io.submarine.cluster.internal.client;

import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;

/**
 * A {@link ClusterService} that fails every call as not sent. It is used in place of a
 * client or connection that has been closed.
 */
record ClosedService(String reason) implements ClusterService {

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		receiver.onFailure(new LinkException(this.reason, false, null));
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		return fail(receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return fail(receiver);
	}

	private StreamCall fail(StreamReceiver<?> receiver) {
		receiver.onFailure(new LinkException(this.reason, false, null));
		return StreamCall.ENDED;
	}

}
