package io.submarine.cluster.internal.client;

import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/**
 * One stream for its reader, made of any number of streams from servers. The next one
 * opens only after the last has ended. So the receiver is called by one at a time, and
 * each server is asked only for the parts that are still missing.
 *
 * @param <T> a part of the stream
 */
abstract class ResumedStream<T> implements StreamCall {

	private final Streams streams;

	private final StreamReceiver<T> receiver;

	/** The number of parts that were asked for and have not come. */
	private int demand;

	private @Nullable ServerStream current;

	private @Nullable StreamCall call;

	/** Whether the receiver is being called. */
	private boolean delivering;

	/** Nothing more is delivered, except {@code ending}. */
	private boolean over;

	/** Reports the end to the receiver when its present call returns. */
	private @Nullable Runnable ending;

	/** Streams in a row that brought no part. */
	private int failures;

	private @Nullable LinkException lastFailure;

	ResumedStream(Streams streams, StreamReceiver<T> receiver) {
		this.streams = streams;
		this.receiver = receiver;
	}

	/** Opens a stream at a server, from the present position. */
	abstract StreamCall open(ClusterService server, long dataSet, StreamReceiver<T> to);

	/**
	 * Advances the position over a part. Called under the lock.
	 * @return the part as the reader is to see it
	 */
	abstract T advance(T part);

	/** Whether the stream is complete when a server ends it. */
	abstract boolean endsWithServer();

	/** Whether another server can continue the stream. Called under the lock. */
	abstract boolean mayResume();

	@Override
	public final void request(int parts) {
		StreamCall open;
		synchronized (this) {
			this.demand += parts;
			open = this.call;
		}
		if (open != null) {
			open.request(parts);
		}
	}

	@Override
	public final void cancel() {
		end(null);
	}

	/** Why the last server's stream ended. */
	final synchronized @Nullable LinkException lastFailure() {
		return this.lastFailure;
	}

	final void fail(LinkException failure) {
		end(() -> this.receiver.onFailure(failure));
	}

	private void end(@Nullable Runnable report) {
		StreamCall open;
		boolean later;
		synchronized (this) {
			if (this.over) {
				return;
			}
			this.over = true;
			open = this.call;
			this.current = null;
			this.call = null;
			later = this.delivering;
			this.ending = report;
		}
		this.streams.remove(this);
		if (open != null) {
			open.cancel();
		}
		if (report != null && !later) {
			report.run();
		}
	}

	/**
	 * Ends the stream from any other server than this one, if it can be continued.
	 * @return false if that has to wait, because the receiver is being called
	 */
	final boolean leaveFor(ServerRoute server) {
		StreamCall open;
		synchronized (this) {
			if (this.current == null || this.current.server == server || !mayResume()) {
				return true;
			}
			if (this.delivering) {
				return false;
			}
			open = this.call;
			this.current = null;
			this.call = null;
		}
		if (open != null) {
			open.cancel();
		}
		return true;
	}

	/** Opens a stream at a server, if none is open. */
	final void resume(ServerRoute server, long dataSet) {
		ServerStream opened = new ServerStream(server);
		synchronized (this) {
			if (this.over || this.current != null) {
				return;
			}
			this.current = opened;
		}
		StreamCall next = open(server.service(), dataSet, opened);
		int missing;
		synchronized (this) {
			if (this.current == opened) {
				this.call = next;
				missing = this.demand;
			}
			else {
				missing = -1;
			}
		}
		if (missing < 0) {
			next.cancel();
		}
		else if (missing > 0) {
			next.request(missing);
		}
	}

	/** A stream from one server. */
	private final class ServerStream implements StreamReceiver<T> {

		private final ServerRoute server;

		ServerStream(ServerRoute server) {
			this.server = server;
		}

		@Override
		public void onNext(T part) {
			ResumedStream<T> stream = ResumedStream.this;
			T next;
			synchronized (stream) {
				if (stream.current != this) {
					return;
				}
				stream.demand--;
				stream.failures = 0;
				stream.delivering = true;
				next = advance(part);
			}
			try {
				stream.receiver.onNext(next);
			}
			finally {
				Runnable report;
				synchronized (stream) {
					stream.delivering = false;
					report = stream.ending;
				}
				if (report != null) {
					report.run();
				}
			}
		}

		@Override
		public void onEnd() {
			synchronized (ResumedStream.this) {
				if (ResumedStream.this.current != this) {
					return;
				}
			}
			if (endsWithServer()) {
				end(ResumedStream.this.receiver::onEnd);
			}
			else {
				onFailure(new LinkException("%s ended the stream".formatted(this.server), true, null));
			}
		}

		@Override
		public void onFailure(LinkException failure) {
			ResumedStream<T> stream = ResumedStream.this;
			boolean resume;
			int inRow;
			synchronized (stream) {
				if (stream.current != this) {
					return;
				}
				stream.current = null;
				stream.call = null;
				stream.lastFailure = failure;
				inRow = ++stream.failures;
				resume = mayResume();
			}
			if (resume) {
				stream.streams.resumeLater(stream, this.server, inRow);
			}
			else {
				fail(failure);
			}
		}

	}

}
