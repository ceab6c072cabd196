package io.submarine.cluster.internal.client;

import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/**
 * Presents a sequence of server streams to the receiver as a single stream, so that the
 * stream survives a change of server. A new server stream is opened only after the
 * previous one has ended. As a result, the receiver is never called concurrently, and
 * each server is asked only for the parts that are still outstanding.
 *
 * @param <T> the type of a stream part
 */
abstract class ResumedStream<T> implements StreamCall {

	private final Streams streams;

	private final StreamReceiver<T> receiver;

	/**
	 * The number of parts that the receiver has requested but not yet received.
	 */
	private int demand;

	private @Nullable ServerStream current;

	private @Nullable StreamCall call;

	/**
	 * Whether a call to the receiver is in progress.
	 */
	private boolean delivering;

	/**
	 * Whether the stream has ended. After that, the receiver gets no further calls except
	 * for the one in {@code ending}.
	 */
	private boolean over;

	/**
	 * The final notification for the receiver. It is deferred until any receiver call in
	 * progress has returned.
	 */
	private @Nullable Runnable ending;

	/**
	 * The number of consecutive server streams that have failed since a part was last
	 * received.
	 */
	private int failures;

	/** The failure that ended the most recent server stream, if any. */
	volatile @Nullable LinkException lastFailure;

	ResumedStream(Streams streams, StreamReceiver<T> receiver) {
		this.streams = streams;
		this.receiver = receiver;
	}

	/**
	 * Opens a stream on the given server, starting at the current position.
	 */
	abstract StreamCall open(ClusterService server, long dataSet, StreamReceiver<T> to);

	/**
	 * Advances the current position past a received part. Called with this object's
	 * monitor held.
	 */
	void advance(T part) {
	}

	/**
	 * Returns whether the stream is complete when the server ends its stream normally. If
	 * not, the end of a server stream is treated as a failure.
	 */
	boolean endsWithServer() {
		return false;
	}

	/**
	 * Returns whether the stream can be resumed on another server. Called with this
	 * object's monitor held.
	 */
	boolean mayResume() {
		return true;
	}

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
	 * Prepares a switch to the given server by canceling a stream that is open on a
	 * different server. A stream that cannot be resumed is left open.
	 * @return {@code false} if the caller must try again later because a call to the
	 * receiver is in progress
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

	/**
	 * Opens a stream on the given server, unless a server stream is already open or this
	 * stream has ended.
	 */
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

	/**
	 * Receives the stream from one particular server.
	 */
	private final class ServerStream implements StreamReceiver<T> {

		private final ServerRoute server;

		ServerStream(ServerRoute server) {
			this.server = server;
		}

		@Override
		public void onNext(T part) {
			ResumedStream<T> stream = ResumedStream.this;
			synchronized (stream) {
				if (stream.current != this) {
					return;
				}
				stream.demand--;
				stream.failures = 0;
				stream.delivering = true;
				advance(part);
			}
			try {
				stream.receiver.onNext(part);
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
				onFailure(new LinkException("server %s closed the stream unexpectedly".formatted(this.server), true,
						null));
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
