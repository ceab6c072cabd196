package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;

/**
 * A question of the engine itself to one server. It is sent once, and has one outcome on
 * the client's thread. That no answer came in time is an outcome, too.
 */
abstract class EngineCall extends Call<CallReply> implements ReplyReceiver {

	final ServerRoute server;

	EngineCall(ClientThread thread, ServerRoute server, Duration limit) {
		super(thread, limit);
		this.server = server;
	}

	final void send(CallRequest.Builder request) {
		this.thread.add(this);
		this.server.call(request.setTimeoutMillis((int) this.limit.toMillis()), this);
	}

	abstract void answered(CallReply reply);

	/**
	 * No answer came.
	 * @param silent whether nothing at all was received within the limit
	 */
	abstract void failed(LinkException failure, boolean silent);

	@Override
	public final void onReply(CallReply reply) {
		this.thread.execute(() -> {
			if (complete(reply)) {
				answered(reply);
			}
		});
	}

	@Override
	public final void onFailure(LinkException failure) {
		this.thread.execute(() -> end(failure, false));
	}

	@Override
	final void expired() {
		end(new LinkException("%s did not answer within %s ms".formatted(this.server, this.limit.toMillis()), true,
				null), true);
	}

	private void end(LinkException failure, boolean silent) {
		if (fail(failure)) {
			failed(failure, silent);
		}
	}

	/** The client's thread, which waits for the outcome, stops as well. */
	@Override
	final void stopped() {
		this.result.cancel(false);
	}

}
