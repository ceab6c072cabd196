package io.submarine.cluster.internal.server.read;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Manages the scans that are open on this server. Each scan reads from one immutable
 * state, and keeps that state in memory until the scan finishes.
 */
final class ScanStreams {

	private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

	private final LongSupplier history;

	private final Executor executor;

	private final Clock clock;

	private final Set<ScanStream> open = ConcurrentHashMap.newKeySet();

	ScanStreams(LongSupplier history, Executor executor, Clock clock) {
		this.history = history;
		this.clock = clock;
		this.executor = executor;
	}

	/**
	 * Opens a stream that does not send anything until {@link ScanStream#begin} is
	 * called.
	 */
	ScanStream open(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		ScanStream stream = new ScanStream(request, receiver);
		this.open.add(stream);
		return stream;
	}

	/**
	 * Fails the scans whose readers have not requested a page within the idle timeout,
	 * which releases the states that those scans hold.
	 */
	void expire(long nowNanos) {
		this.open.forEach((stream) -> {
			if (nowNanos - stream.requestedNanos > IDLE_NANOS) {
				stream.fail(new LinkException("the server closed the scan because no page was requested for 60 seconds",
						true, null));
			}
		});
	}

	void failAll(String reason) {
		List.copyOf(this.open).forEach((stream) -> stream.fail(new LinkException(reason, true, null)));
	}

	/**
	 * Streams all entries or members with a given key prefix, page by page, from a single
	 * state.
	 */
	final class ScanStream extends DemandStream<ScanPage> {

		private final ScanRequest request;

		private volatile @Nullable ClusterState state;

		private volatile long requestedNanos = ScanStreams.this.clock.nanoTime();

		private String after = "";

		private ScanStream(ScanRequest request, StreamReceiver<ScanPage> receiver) {
			super(receiver, ScanStreams.this.executor);
			this.request = request;
		}

		void begin(ClusterState newState) {
			this.state = newState;
			signal();
		}

		@Override
		public void request(int parts) {
			this.requestedNanos = ScanStreams.this.clock.nanoTime();
			super.request(parts);
		}

		@Override
		void closed() {
			this.state = null;
			ScanStreams.this.open.remove(this);
		}

		@Override
		boolean advance() {
			ClusterState read = this.state;
			if (read == null) {
				return false;
			}
			ScanPage page = read.scan(this.request, this.after);
			send((page.getHistory() != 0) ? page
					: page.toBuilder().setHistory(ScanStreams.this.history.getAsLong()).build());
			this.after = page.getNext();
			if (this.after.isEmpty()) {
				end();
			}
			return true;
		}

	}

}
