package io.submarine.cluster.internal.server.read;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Manages the change feed streams that are open on this server. When a new state is
 * published, a single task resumes all of them. Small changes are sent by the publishing
 * thread instead, which saves a handoff, as long as that hardly delays the next log
 * entry.
 */
final class FeedStreams {

	private static final int CHUNK_ITEMS = 512;

	private static final long CHUNK_BYTES = 256 * 1024;

	/**
	 * The number of changes without a matching item after which a reader is sent an empty
	 * chunk, so that the reader learns its current position.
	 */
	private static final long MAX_SILENT_CHANGES = 1000;

	static final long SMALL_BYTES = 16 * 1024;

	/** The most changes that the publishing thread reads for one stream. */
	static final int SMALL_CHANGES = 32;

	/**
	 * The publishing thread sends nothing while resuming all streams takes longer, as it
	 * does with many clients or many local watches.
	 */
	static final long QUICK_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

	private final Replica replica;

	private final Executor executor;

	private final Clock clock;

	/**
	 * The open streams, from the oldest to the newest. The fixed order allows a
	 * simulation to be replayed.
	 */
	private final Set<FeedStream> open = new ConcurrentSkipListSet<>(
			Comparator.comparingLong((stream) -> stream.number));

	private final AtomicLong opened = new AtomicLong();

	private volatile SharedChunks chunks = new SharedChunks();

	private final AtomicBoolean waking = new AtomicBoolean();

	private volatile boolean quick = true;

	FeedStreams(Replica replica, Executor executor, Clock clock) {
		this.replica = replica;
		this.executor = executor;
		this.clock = clock;
	}

	/**
	 * Opens a stream that does not send anything until {@link FeedStream#begin} is
	 * called.
	 */
	FeedStream open(FeedRequest request, LongSupplier history, StreamReceiver<FeedChunk> receiver) {
		FeedStream stream = new FeedStream(request, history, receiver);
		this.open.add(stream);
		return stream;
	}

	ServerStats.Feed stats() {
		ClusterState state = this.replica.state();
		List<FeedStream> all = List.copyOf(this.open);
		return new ServerStats.Feed(all.size(), all.stream().mapToLong((stream) -> stream.lag(state)).max().orElse(0));
	}

	/**
	 * Resumes the streams. Called after a new state has been published.
	 */
	void published() {
		if (!this.open.isEmpty() && this.waking.compareAndSet(false, true)) {
			this.executor.execute(this::wake);
		}
	}

	/**
	 * Like {@link #published()}, but may send the changes on the calling thread.
	 * @param bytes the size of the log entries that have led to the new state
	 */
	void published(long bytes) {
		if (bytes <= SMALL_BYTES && this.quick) {
			resumeAll(FeedStream::proceedIfCurrent);
		}
		else {
			published();
		}
	}

	private void wake() {
		this.waking.set(false);
		resumeAll(FeedStream::proceed);
	}

	private void resumeAll(Consumer<FeedStream> resume) {
		long begin = this.clock.nanoTime();
		this.open.forEach(resume);
		this.quick = this.clock.nanoTime() - begin <= QUICK_NANOS;
	}

	/**
	 * Fails all open streams, so that their readers reconnect to other servers. Also
	 * discards the cached chunks, because in database mode the state may have been
	 * replaced by one that lacks some of their changes.
	 */
	void refuseAll(Refusal refusal) {
		this.chunks = new SharedChunks();
		List.copyOf(this.open).forEach((stream) -> stream.refuse(refusal));
	}

	/**
	 * The stream for one reader of the change feed. Each part of the stream is a chunk of
	 * changes.
	 */
	final class FeedStream extends DemandStream<FeedChunk> {

		private final long number = FeedStreams.this.opened.incrementAndGet();

		private final FeedRequest request;

		private final FeedSelector selector;

		/**
		 * The serialized request without its start position, which is used as the key for
		 * sharing chunks between readers. It is kept as bytes because protobuf messages
		 * compute their hash code by reflection.
		 */
		private final ByteString filter;

		private final LongSupplier history;

		private final SharedChunks chunks = FeedStreams.this.chunks;

		private volatile boolean begun;

		/**
		 * The first chunk to send if the reader's position does not belong to this
		 * server's history. The chunk tells the reader that the data has been replaced.
		 * The field is written before {@link #begun} is set, and read only afterward.
		 */
		private @Nullable FeedChunk replaced;

		/** The next revision to read. */
		private volatile long position;

		/**
		 * The last revision that the reader has been told it has read up to, or -1 before
		 * the first chunk is sent.
		 */
		private volatile long sentTo = -1;

		private FeedStream(FeedRequest request, LongSupplier history, StreamReceiver<FeedChunk> receiver) {
			super(receiver, FeedStreams.this.executor);
			this.request = request;
			this.selector = new FeedSelector(request);
			this.filter = request.toBuilder().clearFromRevision().clearFromHistory().build().toByteString();
			this.history = history;
			this.position = request.getFromRevision();
		}

		/**
		 * Returns whether the requested start position belongs to a different history, is
		 * ahead of the given state, or was removed by a restore of the database.
		 * <p>
		 * A restore keeps the history ID, and later revisions follow the clock, so the
		 * removed revisions lie between two retained changes. A reader that knows its
		 * history resumes directly after a change that it has seen, or at a change that
		 * it has not finished handling. Without a history, the start revision comes from
		 * the application and can be any number.
		 */
		boolean isUnknownTo(ClusterState state) {
			long fromHistory = this.request.getFromHistory();
			long from = this.request.getFromRevision();
			// A revision before the first change of this history stems from an earlier
			// one.
			if (from > state.revision() + 1
					|| (from > 1 && from < state.feedFirstRevision() && state.lacksRevision(1))) {
				return true;
			}
			return fromHistory != 0 && (fromHistory != this.history.getAsLong()
					|| (state.lacksRevision(from - 1) && state.lacksRevision(from)));
		}

		/**
		 * Starts sending. Called once this server has applied enough of the log to
		 * determine the current revision.
		 */
		void begin() {
			ClusterState state = FeedStreams.this.replica.state();
			if (this.position == 0) {
				this.position = state.revision() + 1;
			}
			else if (isUnknownTo(state)) {
				this.replaced = state.feedReplaced();
			}
			this.begun = true;
			signal();
		}

		@Override
		void closed() {
			FeedStreams.this.open.remove(this);
		}

		private void proceedIfCurrent() {
			if (this.sentTo >= 0 && lag(FeedStreams.this.replica.state()) <= SMALL_CHANGES) {
				proceedBriefly();
			}
			else {
				signal();
			}
		}

		private long lag(ClusterState state) {
			return (this.sentTo >= 0) ? state.changesAfter(this.position - 1) : 0;
		}

		@Override
		boolean advance() {
			if (!this.begun) {
				return false;
			}
			ClusterState state = FeedStreams.this.replica.state();
			if (this.sentTo < 0) {
				FeedChunk first = Objects.requireNonNullElseGet(this.replaced, () -> read(state));
				this.position = first.getReadTo() + 1;
				this.sentTo = first.getReadTo();
				send(first.toBuilder().setHistory(this.history.getAsLong()).build());
				return true;
			}
			if (state.revision() < this.position) {
				return false;
			}
			FeedChunk chunk = this.chunks.get(this.filter, this.position, () -> read(state));
			this.position = chunk.getReadTo() + 1;
			if (chunk.getItemsCount() > 0 || chunk.hasGap() || isSilentForTooLong(state, chunk.getReadTo())) {
				this.sentTo = chunk.getReadTo();
				send(chunk);
			}
			return true;
		}

		/**
		 * Returns whether the reader must be told its position. A reader reopens its
		 * stream at the last position that it knows, and would get a needless gap if that
		 * position were no longer retained. Large values can displace it within a few
		 * changes.
		 */
		private boolean isSilentForTooLong(ClusterState state, long readTo) {
			long silent = state.changesAfter(this.sentTo) - state.changesAfter(readTo);
			return silent >= MAX_SILENT_CHANGES || (state.isFeedTrimmed() && 2 * silent >= state.feedSize());
		}

		private FeedChunk read(ClusterState state) {
			return (state.revision() < this.position) ? FeedChunk.newBuilder().setReadTo(this.position - 1).build()
					: state.feed(this.selector, this.position, CHUNK_ITEMS, CHUNK_BYTES);
		}

	}

}
