package io.submarine.cluster.internal.server.read;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/** The scans at this server. A scan holds its state in memory until it ends. */
final class ScanStreams {

	private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

	private final Executor executor;

	private final Set<ScanStream> open = ConcurrentHashMap.newKeySet();

	ScanStreams(Executor executor) {
		this.executor = executor;
	}

	/** Opens a stream that sends nothing until {@link ScanStream#begin}. */
	ScanStream open(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		ScanStream stream = new ScanStream(request, receiver);
		this.open.add(stream);
		return stream;
	}

	/** Ends scans whose readers ask for no more pages. */
	void expire(long nowNanos) {
		this.open.forEach((stream) -> {
			if (nowNanos - stream.requestedNanos > IDLE_NANOS) {
				stream.fail(new LinkException("the scan was closed: no page was requested for 60 s", true, null));
			}
		});
	}

	void failAll(String reason) {
		List.copyOf(this.open).forEach((stream) -> stream.fail(new LinkException(reason, true, null)));
	}

	/** Reads all entries or members under a prefix in one state, page by page. */
	final class ScanStream extends DemandStream<ScanPage> {

		private final ScanRequest request;

		private volatile @Nullable ClusterState state;

		private volatile long requestedNanos = Clock.SYSTEM.nanoTime();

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
			this.requestedNanos = Clock.SYSTEM.nanoTime();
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
			send(page);
			this.after = page.getNext();
			if (this.after.isEmpty()) {
				end();
			}
			return true;
		}

	}

}
