package io.submarine.cluster.internal.protocol;

/**
 * Callback for the result of a call. For each call, exactly one of the two methods is
 * invoked, and only once.
 */
public interface ReplyReceiver {

	/**
	 * Called when the server has replied.
	 * @param reply the reply, which may indicate that the server rejected the request
	 */
	void onReply(CallReply reply);

	/**
	 * Called when the call has failed and no reply will arrive.
	 * @param failure the cause, which also indicates whether the request may have reached
	 * the server
	 */
	void onFailure(LinkException failure);

}
