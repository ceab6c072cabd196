package io.submarine.cluster.internal.transport;

import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;

/**
 * A request or a stream of this instance, which receives all frames with its ID. The
 * methods are called on the event loop, except that an exchange can fail on any thread if
 * it has not been started.
 */
abstract class Exchange {

	/** Sends the first frame. */
	abstract void start(Requester requester, long id);

	abstract void onFrame(Frame frame) throws DisconnectException;

	/** Called at most once, when the exchange no longer receives frames. */
	abstract void fail(LinkFailure failure);

}
