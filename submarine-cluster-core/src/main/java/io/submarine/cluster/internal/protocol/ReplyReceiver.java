package io.submarine.cluster.internal.protocol;

/** Receives the result of a call. Exactly one of its methods is called, once. */
public interface ReplyReceiver {

	/**
	 * The server has replied.
	 * @param reply the reply, which may be a refusal
	 */
	void onReply(CallReply reply);

	/**
	 * No reply will arrive.
	 * @param failure the reason, and whether the request may have arrived
	 */
	void onFailure(LinkException failure);

}
