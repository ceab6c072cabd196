package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongPredicate;

import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import org.jspecify.annotations.Nullable;

/**
 * Manages the client's change feed, topic and scan streams. Streams run on the current
 * read server and follow it when the client switches servers. This ensures that a local
 * read sees the changes that a change feed has already delivered.
 */
final class Streams {

	private static final long FIRST_PAUSE = Duration.ofMillis(10).toNanos();

	private static final long MAX_PAUSE = Duration.ofSeconds(1).toNanos();

	/**
	 * The client switches to another server after a stream has failed this many
	 * consecutive times without delivering anything.
	 */
	private static final int MAX_FAILURES = 3;

	/**
	 * The maximum number of scans on a remote server. A connection carries at most 248
	 * streams, and the change feed and the topics must always get theirs.
	 */
	static final int MAX_SCANS = 200;

	final SharedFeed feed;

	private final ClientThread thread;

	private final Router router;

	private final Duration scanLimit;

	private final Set<ResumedStream<?>> open = Collections.synchronizedSet(new LinkedHashSet<>());

	// The next two fields are accessed only on the client thread.

	private final Set<Scan> remoteScans = new HashSet<>();

	private final SequencedSet<Scan> waitingScans = new LinkedHashSet<>();

	private volatile boolean stopped;

	Streams(ClientThread thread, Router router, Duration scanLimit, Runnable onChangesWanted) {
		this.thread = thread;
		this.router = router;
		this.scanLimit = scanLimit;
		this.feed = new SharedFeed(thread, this::isServerLocal,
				(request, receiver) -> begin(new Feed(this, request, receiver)), onChangesWanted);
	}

	private @Nullable Boolean isServerLocal() {
		ServerRoute server = this.router.readServer();
		return (server != null) ? server.isLocal() : null;
	}

	/**
	 * Opens a stream of topic messages. It does not need a position, because each server
	 * starts with its buffered messages and the receiver discards duplicates.
	 */
	StreamCall listen(long publisher, StreamReceiver<TopicBatch> receiver) {
		return begin(new ResumedStream<>(this, receiver) {

			@Override
			StreamCall open(ClusterService server, long dataSet, StreamReceiver<TopicBatch> to) {
				return server
					.listen(TopicListenRequest.newBuilder().setDataSet(dataSet).setPublisher(publisher).build(), to);
			}

		});
	}

	StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		Scan scan = new Scan(this, request, receiver);
		// The regular status requests would notice a frozen server only after the scan
		// has timed out.
		this.thread.schedule(() -> {
			if (scan.mayResume() && this.open.contains(scan)) {
				this.router.verify();
			}
		}, Reads.FIRST_TIMEOUT_NANOS);
		this.thread.schedule(() -> {
			if (scan.mayResume()) {
				LinkException last = this.waitingScans.contains(scan)
						? new LinkException("the limit of %s concurrent scans has been reached".formatted(MAX_SCANS),
								false, null)
						: scan.lastFailure;
				scan.fail(
						new LinkException(
								"no server returned the first page of results within %s%s".formatted(
										ExceptionTranslator.describe(this.scanLimit),
										(last != null) ? "; the last attempt failed: " + last.getMessage() : ""),
								false, last));
			}
		}, this.scanLimit.toNanos());
		return begin(scan);
	}

	private ResumedStream<?> begin(ResumedStream<?> stream) {
		this.open.add(stream);
		if (this.stopped) {
			stream.fail(clientStopped());
		}
		else {
			this.thread.execute(() -> resume(stream));
		}
		return stream;
	}

	/**
	 * Opens or moves the stream to the current read server. If there is no read server,
	 * the stream waits until {@link #serverFound} is called.
	 */
	private void resume(ResumedStream<?> stream) {
		ServerRoute server = this.router.readServer();
		if (server == null || (stream instanceof Scan scan && !server.isLocal() && !admit(scan))) {
			return;
		}
		if (stream.leaveFor(server)) {
			stream.resume(server, this.router.dataSet());
		}
		else {
			this.thread.schedule(() -> resume(stream), FIRST_PAUSE);
		}
	}

	private boolean admit(Scan scan) {
		if (this.open.contains(scan) && !this.remoteScans.contains(scan)) {
			Set<Scan> scans = (this.remoteScans.size() < MAX_SCANS) ? this.remoteScans : this.waitingScans;
			scans.add(scan);
		}
		return this.remoteScans.contains(scan);
	}

	private void ended(Scan scan) {
		this.waitingScans.remove(scan);
		this.remoteScans.remove(scan);
		while (this.remoteScans.size() < MAX_SCANS && !this.waitingScans.isEmpty()) {
			Scan next = this.waitingScans.getFirst();
			this.waitingScans.remove(next);
			resume(next);
		}
	}

	void serverFound() {
		List.copyOf(this.open).forEach(this::resume);
		this.feed.plan();
	}

	void resumeLater(ResumedStream<?> stream, ServerRoute failed, int failures) {
		if (failures >= MAX_FAILURES) {
			this.router.abandon(failed);
		}
		long pause = Math.min(MAX_PAUSE, FIRST_PAUSE << Math.min(failures - 1, 10));
		this.thread.schedule(() -> resume(stream), pause);
	}

	/**
	 * Fails the scans that are still waiting for their first page, as a timeout would,
	 * because all servers reject this client.
	 */
	void rejected(String rejection, LongPredicate isKnownSince) {
		for (ResumedStream<?> stream : List.copyOf(this.open)) {
			if (stream instanceof Scan scan && scan.mayResume() && isKnownSince.test(scan.begin)) {
				scan.fail(new LinkException(rejection, false, null));
			}
		}
	}

	void remove(ResumedStream<?> stream) {
		this.open.remove(stream);
		if (stream instanceof Scan scan) {
			this.thread.execute(() -> ended(scan));
		}
	}

	void stop() {
		this.feed.stop(clientStopped());
		this.stopped = true;
		List.copyOf(this.open).forEach((stream) -> stream.fail(clientStopped()));
	}

	private static LinkException clientStopped() {
		return new LinkException("the cluster client was stopped", false, null);
	}

	/**
	 * A change feed stream. After a switch of servers, the new stream starts just after
	 * the last {@code read_to} revision of the previous stream. If the feed was opened at
	 * the current revision instead of an explicit one, the first chunk determines its
	 * position. A lagging server may repeat items, which {@link FeedGroup} passes to no
	 * reader.
	 */
	private static final class Feed extends ResumedStream<FeedChunk> {

		private volatile FeedRequest request;

		Feed(Streams streams, FeedRequest request, StreamReceiver<FeedChunk> receiver) {
			super(streams, receiver);
			this.request = request;
		}

		@Override
		StreamCall open(ClusterService server, long dataSet, StreamReceiver<FeedChunk> to) {
			return server.feed(this.request.toBuilder().setDataSet(dataSet).build(), to);
		}

		@Override
		void advance(FeedChunk chunk) {
			long next = chunk.getGap().getReplaced() ? 1 : this.request.getFromRevision();
			FeedRequest.Builder position = this.request.toBuilder()
				.setFromRevision(Math.max(next, chunk.getReadTo() + 1));
			this.request = ((chunk.getHistory() != 0) ? position.setFromHistory(chunk.getHistory()) : position).build();
		}

	}

	/**
	 * A scan stream. A scan can be restarted on another server only until its first page
	 * has arrived, because the other server would read the remaining pages at a different
	 * revision.
	 */
	private static final class Scan extends ResumedStream<ScanPage> {

		private final ScanRequest request;

		private final long begin;

		private volatile boolean begun;

		Scan(Streams streams, ScanRequest request, StreamReceiver<ScanPage> receiver) {
			super(streams, receiver);
			this.begin = streams.thread.nanoTime();
			this.request = request;
		}

		@Override
		StreamCall open(ClusterService server, long dataSet, StreamReceiver<ScanPage> to) {
			return server.scan(this.request.toBuilder().setDataSet(dataSet).build(), to);
		}

		@Override
		void advance(ScanPage page) {
			this.begun = true;
		}

		@Override
		boolean endsWithServer() {
			return true;
		}

		@Override
		boolean mayResume() {
			return !this.begun;
		}

	}

}
