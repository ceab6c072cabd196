package io.submarine.cluster.internal.server.read;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ListResult;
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

	/** Reads all entries under a prefix in one state. Each part is a page of them. */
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
			ListResult page = read.list(this.request.getPrefix(), this.after, this.request.getPageSize());
			send(ScanPage.newBuilder().setRevision(read.revision()).addAllEntries(page.getEntriesList()).build());
			if (page.getMore()) {
				this.after = page.getEntries(page.getEntriesCount() - 1).getKey();
			}
			else {
				end();
			}
			return true;
		}

	}

}
