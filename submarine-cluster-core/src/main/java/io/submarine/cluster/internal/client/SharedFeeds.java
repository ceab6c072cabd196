package io.submarine.cluster.internal.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets the change feed readers of one client share a stream if they have the same filter.
 * The server then sends each change once, instead of once per reader. This class is
 * thread-safe.
 * <p>
 * Every reader starts with a separate stream, so that the server validates the reader's
 * position and reports any gap. Two streams are merged when they reach the same position,
 * because they would deliver the same changes from then on. A shared stream runs at the
 * speed of its fastest reader, and a reader that falls too far behind is moved to a new
 * stream.
 * <p>
 * All mutable state is guarded by {@link #lock}, which is never held during a call to a
 * stream or a receiver.
 */
final class SharedFeeds {

	private static final Logger logger = Loggers.get(SharedFeeds.class);

	/**
	 * A reader leaves a shared stream when its backlog reaches this number of chunks, or
	 * {@link #MAX_BACKLOG_BYTES}.
	 */
	private static final int MAX_BACKLOG_CHUNKS = 16;

	private static final int MAX_BACKLOG_BYTES = 512 * 1024;

	/**
	 * The number of chunks for which the new stream of a slow reader stays separate. Each
	 * merge cancels a stream, and a server closes a connection that cancels too many
	 * streams, so a reader must not leave and rejoin in quick succession.
	 */
	static final int SEPARATE_CHUNKS = 4096;

	private final Object lock = new Object();

	private final BiFunction<FeedRequest, StreamReceiver<FeedChunk>, StreamCall> streams;

	/**
	 * The streams that can be merged, by the serialized request that would resume them.
	 * Protobuf messages are not used as keys because they compute their hash code by
	 * reflection.
	 */
	private final Map<ByteString, Source> byPosition = new HashMap<>();

	SharedFeeds(BiFunction<FeedRequest, StreamReceiver<FeedChunk>, StreamCall> streams) {
		this.streams = streams;
	}

	StreamCall open(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		Source source = new Source(request);
		Reader reader = new Reader(source, receiver);
		source.readers.add(reader);
		source.open();
		return reader;
	}

	/** A stream from the server, together with the readers that consume it. */
	private final class Source implements StreamReceiver<FeedChunk> {

		private final Set<Reader> readers = new LinkedHashSet<>();

		private FeedRequest position;

		private ByteString key = ByteString.EMPTY;

		private @Nullable StreamCall call;

		private boolean requested;

		private int chunksUntilMerge;

		Source(FeedRequest position) {
			this.position = position;
		}

		void open() {
			StreamCall opened = SharedFeeds.this.streams.apply(this.position, this);
			synchronized (SharedFeeds.this.lock) {
				this.call = opened;
			}
			update();
		}

		/**
		 * Cancels the stream if it has no readers, and requests a chunk if any reader has
		 * no backlog. That request does not wait until the reader has handled its current
		 * chunk, so it is normally made on the thread that delivers the chunks and does
		 * not wake another thread.
		 */
		void update() {
			StreamCall open;
			boolean unused;
			synchronized (SharedFeeds.this.lock) {
				open = this.call;
				unused = this.readers.isEmpty();
				if (open == null || (!unused && (this.requested || !hasReaderWithoutBacklog()))) {
					return;
				}
				this.requested = true;
				if (unused) {
					SharedFeeds.this.byPosition.remove(this.key, this);
					this.call = null;
				}
			}
			if (unused) {
				open.cancel();
			}
			else {
				open.request(1);
			}
		}

		private boolean hasReaderWithoutBacklog() {
			for (Reader reader : this.readers) {
				if (reader.backlog.isEmpty()) {
					return true;
				}
			}
			return false;
		}

		@Override
		public void onNext(FeedChunk chunk) {
			List<Reader> receiving;
			Source separated;
			synchronized (SharedFeeds.this.lock) {
				receiving = List.copyOf(this.readers);
				if (receiving.isEmpty()) {
					// The chunk is dropped, so no reader may join before the stream is
					// canceled.
					SharedFeeds.this.byPosition.remove(this.key, this);
					return;
				}
				this.requested = false;
				this.position = Streams.after(this.position, chunk);
				separated = enqueue(chunk);
				merge();
			}
			if (separated != null) {
				separated.open();
			}
			receiving.forEach(Reader::deliver);
			update();
		}

		/**
		 * Adds the chunk to each backlog. Returns the unopened stream to which slow
		 * readers were moved, if any.
		 */
		private @Nullable Source enqueue(FeedChunk chunk) {
			List<Reader> slow = new ArrayList<>();
			for (Reader reader : this.readers) {
				if (reader.backlog.size() >= MAX_BACKLOG_CHUNKS || reader.backlogBytes >= MAX_BACKLOG_BYTES) {
					slow.add(reader);
				}
				reader.backlog.add(chunk);
				reader.backlogBytes += chunk.getSerializedSize();
			}
			if (slow.isEmpty()) {
				return null;
			}
			Source separated = new Source(this.position);
			separated.chunksUntilMerge = SEPARATE_CHUNKS;
			move(slow, separated);
			return separated;
		}

		private void merge() {
			if (this.chunksUntilMerge > 0) {
				this.chunksUntilMerge--;
				return;
			}
			SharedFeeds.this.byPosition.remove(this.key, this);
			this.key = this.position.toByteString();
			Source same = SharedFeeds.this.byPosition.putIfAbsent(this.key, this);
			if (same != null) {
				move(List.copyOf(this.readers), same);
			}
		}

		private void move(List<Reader> moved, Source target) {
			for (Reader reader : moved) {
				target.readers.add(reader);
				reader.source = target;
				this.readers.remove(reader);
			}
		}

		@Override
		public void onEnd() {
			onFailure(new LinkException("the change feed ended unexpectedly", true, null));
		}

		@Override
		public void onFailure(LinkException failure) {
			List<Reader> failed;
			synchronized (SharedFeeds.this.lock) {
				SharedFeeds.this.byPosition.remove(this.key, this);
				failed = List.copyOf(this.readers);
				for (Reader reader : failed) {
					reader.leave();
					reader.failure = failure;
				}
			}
			failed.forEach(Reader::deliver);
		}

	}

	private final class Reader implements StreamCall {

		private final StreamReceiver<FeedChunk> receiver;

		private final Queue<FeedChunk> backlog = new ArrayDeque<>(2);

		private long backlogBytes;

		private Source source;

		private long demand;

		/**
		 * Whether a thread is calling the receiver, which must not be called
		 * concurrently.
		 */
		private boolean delivering;

		/** The failure that has yet to be reported to the receiver. */
		private @Nullable LinkException failure;

		Reader(Source source, StreamReceiver<FeedChunk> receiver) {
			this.source = source;
			this.receiver = receiver;
		}

		@Override
		public void request(int parts) {
			synchronized (SharedFeeds.this.lock) {
				this.demand += parts;
			}
			deliver();
		}

		@Override
		public void cancel() {
			synchronized (SharedFeeds.this.lock) {
				leave();
			}
			updateSource();
		}

		private void leave() {
			this.source.readers.remove(this);
			this.backlog.clear();
			this.failure = null;
		}

		private void updateSource() {
			Source current;
			synchronized (SharedFeeds.this.lock) {
				current = this.source;
			}
			current.update();
		}

		void deliver() {
			boolean delivered = false;
			while (deliverNext()) {
				delivered = true;
			}
			if (delivered) {
				updateSource();
			}
		}

		private boolean deliverNext() {
			FeedChunk chunk;
			LinkException reason;
			synchronized (SharedFeeds.this.lock) {
				reason = this.failure;
				if (this.delivering || (reason == null && (this.demand == 0 || this.backlog.isEmpty()))) {
					return false;
				}
				this.delivering = true;
				this.failure = null;
				chunk = this.backlog.poll();
				if (chunk != null) {
					this.demand--;
					this.backlogBytes -= chunk.getSerializedSize();
				}
			}
			try {
				if (chunk != null) {
					this.receiver.onNext(chunk);
				}
				else if (reason != null) {
					this.receiver.onFailure(reason);
				}
			}
			catch (RuntimeException | Error ex) {
				logger.error("Failed to pass changes to a watch or listener, which may receive no further changes. "
						+ "Other watches and listeners are not affected.", ex);
			}
			finally {
				synchronized (SharedFeeds.this.lock) {
					this.delivering = false;
				}
			}
			return true;
		}

	}

}
