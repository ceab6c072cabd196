package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

/**
 * An internal request from the client engine to one server. The request is sent once and
 * is not retried. Exactly one outcome is delivered on the client thread: a response, a
 * connection failure or a timeout.
 */
abstract class EngineCall extends Call<CallReply> implements ReplyReceiver {

	final ServerRoute server;

	EngineCall(ClientThread thread, ServerRoute server, Duration limit) {
		super(thread, limit);
		this.server = server;
	}

	final void send(CallRequest.Builder request) {
		this.thread.add(this);
		this.server.call(request.setTimeoutMillis((int) requestTimeout().toMillis()), this);
	}

	/**
	 * Returns the timeout that is sent with the request. By default, it includes the
	 * maximum extension, so that neither the server nor the transport gives up first.
	 */
	Duration requestTimeout() {
		return this.limit.plusNanos(TimeoutExtension.MAX_NANOS);
	}

	@Override
	long extensionNanos() {
		return this.thread.extension.nanos();
	}

	abstract void answered(CallReply reply);

	/**
	 * Called on the client thread if the response arrives after {@link #failed} has
	 * reported a timeout. The server was only slow, so later calls wait longer.
	 */
	void answeredLate(CallReply reply) {
		this.thread.extension.backOff(this.limit.toNanos());
	}

	/**
	 * Called on the client thread if no response was received.
	 * @param silent {@code true} if the request timed out, {@code false} if the
	 * connection reported a failure
	 */
	abstract void failed(LinkException failure, boolean silent);

	@Override
	public final void onReply(CallReply reply) {
		this.thread.execute(() -> {
			if (complete(reply)) {
				process(reply);
			}
			else {
				answeredLate(reply);
			}
		});
	}

	/**
	 * Processes a response, and treats the request as failed if that does not succeed.
	 * Most components send no further request while one is in flight, so they would
	 * otherwise stop permanently.
	 */
	private void process(CallReply reply) {
		try {
			answered(reply);
		}
		catch (RuntimeException | Error ex) {
			failed(new LinkException("the response of server %s could not be processed".formatted(this.server), true,
					ex), false);
			throw ex;
		}
	}

	@Override
	public final void onFailure(LinkException failure) {
		this.thread.execute(() -> end(failure, false));
	}

	@Override
	final void expired() {
		end(new LinkException("server %s did not respond within %s ms".formatted(this.server, this.limit.toMillis()),
				true, null), true);
	}

	private void end(LinkException failure, boolean silent) {
		if (fail(failure)) {
			failed(failure, silent);
		}
	}

	/**
	 * Cancels the call without invoking a callback, because the client thread that would
	 * handle the outcome is stopping too.
	 */
	@Override
	final void stopped() {
		this.result.cancel(false);
	}

}
