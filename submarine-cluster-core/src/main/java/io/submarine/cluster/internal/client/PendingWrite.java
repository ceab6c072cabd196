package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Cancel;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import org.jspecify.annotations.Nullable;

/**
 * A write whose outcome is not known yet. All mutable fields are guarded by the monitor
 * of the {@link WriteQueue}.
 */
final class PendingWrite extends Call<Reply> {

	enum State {

		/**
		 * The write is queued and will be sent once there is a leader, a session and a
		 * free request number in the window.
		 */
		WAITING,

		/**
		 * The write has been sent and is awaiting a response.
		 */
		SENT,

		/**
		 * The outcome was reported to the caller as unknown. The write keeps its request
		 * number so that the caller can resubmit it.
		 */
		ABANDONED,

		DONE

	}

	static final Command CANCEL = Command.newBuilder().setCancel(Cancel.getDefaultInstance()).build();

	private final WriteDispatcher dispatcher;

	final String what;

	final Command command;

	/**
	 * The position of this write in submission order.
	 */
	long order;

	State state = State.WAITING;

	/**
	 * The window of the session in which this write was assigned its request number, or
	 * {@code null} if it has no number yet.
	 */
	@Nullable Window window;

	long number;

	/**
	 * The latest attempt. In the {@code SENT} state, this is the attempt that is awaiting
	 * a response.
	 */
	@Nullable Attempt attempt;

	/**
	 * The number of attempts that are in doubt, which means that they may have been
	 * applied or may still be applied.
	 */
	int doubts;

	@Nullable Refusal refusal;

	/**
	 * Whether a caller has received the request ID of this write with an unknown outcome,
	 * and may therefore ask for the result later.
	 */
	boolean reportedUnknown;

	/**
	 * Whether a {@link Cancellation} of this write is awaiting a response.
	 */
	boolean canceling;

	PendingWrite(WriteDispatcher dispatcher, ClientThread thread, String what, Command command, Duration limit) {
		super(thread, limit);
		this.dispatcher = dispatcher;
		this.what = what;
		this.command = command;
	}

	/**
	 * Returns the attempt that is awaiting a response, or {@code null} if the write is
	 * not in the {@code SENT} state.
	 */
	@Nullable Attempt inFlight() {
		return (this.state == State.SENT) ? this.attempt : null;
	}

	boolean isAbandoned() {
		return this.state == State.ABANDONED;
	}

	boolean maybeApplied() {
		return this.doubts > 0;
	}

	@Nullable RequestId id() {
		Window numbered = this.window;
		return (numbered != null) ? new RequestId(numbered.session(), this.number) : null;
	}

	@Override
	void expired() {
		this.dispatcher.expired(this);
	}

	@Override
	void stopped() {
		this.dispatcher.stopped(this);
	}

	@Override
	void waits(long now) {
		this.dispatcher.waits(this, now);
	}

	/**
	 * A single transmission of a write, with a specific request number, to the leader of
	 * a specific term.
	 */
	static final class Attempt implements ReplyReceiver {

		final PendingWrite write;

		final ServerRoute leader;

		final long term;

		final long flow;

		final Window window;

		final long number;

		private final long acknowledgedBelow;

		final long sentAt;

		/**
		 * Whether the outcome of this attempt is known, so that it is no longer in doubt.
		 * Guarded by the monitor of the {@link WriteQueue}.
		 */
		boolean settled;

		Attempt(PendingWrite write, Window window, ServerRoute leader, long term, long flow) {
			this.write = write;
			this.sentAt = write.thread.nanoTime();
			this.leader = leader;
			this.term = term;
			this.flow = flow;
			this.window = window;
			this.number = write.number;
			this.acknowledgedBelow = window.low();
		}

		void send() {
			send(this.write.command, this.write.remainingMillis(), this);
		}

		private void send(Command command, int timeoutMillis, ReplyReceiver receiver) {
			this.leader.call(CallRequest.newBuilder()
				.setTerm(this.term)
				.setFlow(this.flow)
				.setFormatLevel(FormatLevel.NEWEST)
				.setTimeoutMillis(timeoutMillis)
				.setCommand(command.toBuilder()
					.setOwner(this.write.dispatcher.owner())
					.setSession(this.window.session())
					.setNumber(this.number)
					.setAcknowledgedBelow(this.acknowledgedBelow)), receiver);
		}

		@Override
		public void onReply(CallReply reply) {
			this.leader.noteReply();
			if (reply.hasCommand()) {
				this.write.dispatcher.answered(this, reply.getCommand());
			}
			else {
				this.write.dispatcher.rejected(this, reply.getRefusal());
			}
		}

		@Override
		public void onFailure(LinkException failure) {
			this.write.dispatcher.failed(this, failure);
		}

	}

	/**
	 * Determines the outcome of an abandoned write in the background. A cancellation
	 * changes no data, so it belongs to no flow and never delays other writes.
	 */
	static final class Cancellation implements ReplyReceiver {

		private static final int TIMEOUT_MILLIS = 5_000;

		private final Attempt attempt;

		Cancellation(PendingWrite write, Attempt answered) {
			this.attempt = new Attempt(write, answered.window, answered.leader, answered.term, 0);
			// This attempt cannot apply the write, so it is never in doubt.
			this.attempt.settled = true;
		}

		void send() {
			this.attempt.send(CANCEL, TIMEOUT_MILLIS, this);
		}

		@Override
		public void onReply(CallReply reply) {
			if (reply.hasCommand()) {
				this.attempt.onReply(reply);
			}
			else {
				this.attempt.write.dispatcher.queue.cancellationFailed(this.attempt.write);
			}
		}

		@Override
		public void onFailure(LinkException failure) {
			this.attempt.write.dispatcher.queue.cancellationFailed(this.attempt.write);
		}

	}

}
