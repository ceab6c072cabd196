package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import org.jspecify.annotations.Nullable;

/**
 * A write without an outcome. All but the final fields is guarded by the lock of
 * {@link WriteQueue}.
 */
final class PendingWrite extends Call<Reply> {

	enum State {

		/** To be sent when there is a leader, a session and room in the window. */
		WAITING,

		/** Sent, and not answered. */
		SENT,

		/** Reported as unknown. Its number is kept, so that it can be asked for again. */
		ABANDONED,

		DONE

	}

	private final WriteDispatcher dispatcher;

	final String what;

	final Command command;

	/** The position in the order of submission. */
	long order;

	State state = State.WAITING;

	/** The window of the session in which the write has a number; null without one. */
	@Nullable Window window;

	long number;

	/** The latest attempt, for which the answer is awaited in the state SENT. */
	@Nullable Attempt attempt;

	/** The number of attempts in doubt: each may have been applied, or may still be. */
	int doubts;

	@Nullable Refusal refusal;

	PendingWrite(WriteDispatcher dispatcher, ClientThread thread, String what, Command command, Duration limit) {
		super(thread, limit);
		this.dispatcher = dispatcher;
		this.what = what;
		this.command = command;
	}

	/** The attempt whose answer is awaited. */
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

	/** One sending of a write to one leader in its term, under one number. */
	static final class Attempt implements ReplyReceiver {

		final PendingWrite write;

		final ServerRoute leader;

		final long term;

		final long flow;

		final Window window;

		final long number;

		private final long acknowledgedBelow;

		final long sentAt;

		/** Whether it was answered. Guarded by the lock of {@link WriteQueue}. */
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
			this.leader.call(CallRequest.newBuilder()
				.setTerm(this.term)
				.setFlow(this.flow)
				.setFormatLevel(FormatLevel.NEWEST)
				.setTimeoutMillis(this.write.remainingMillis())
				.setCommand(this.write.command.toBuilder()
					.setOwner(this.write.dispatcher.owner())
					.setSession(this.window.session())
					.setNumber(this.number)
					.setAcknowledgedBelow(this.acknowledgedBelow)), this);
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

}
