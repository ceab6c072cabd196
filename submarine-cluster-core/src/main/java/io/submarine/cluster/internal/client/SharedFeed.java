package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves all change feed readers of a client from one stream, the <em>live</em> stream.
 * That stream never waits for a reader and never goes back to an earlier revision.
 * <p>
 * A reader that is not at the position of the live stream, because it is new or because
 * its queue was full, reads from a temporary <em>catch-up</em> stream, and joins the live
 * stream when it has reached it. The changes that a slow reader has yet to see therefore
 * stay on the server.
 * <p>
 * The live stream from a local server selects everything. The live stream from a remote
 * server selects what the readers want, and is reopened at its position when that
 * changes. Streams are opened on the client thread, whereas chunks are distributed on the
 * thread that receives them. This class is thread-safe.
 */
final class SharedFeed {

	private static final Logger logger = Loggers.get(SharedFeed.class);

	static final int MAX_CATCH_UPS = 8;

	/**
	 * Readers that are at most this many revisions behind do not share a catch-up stream
	 * with readers that are further behind.
	 */
	private static final long NEAR = 1000;

	/**
	 * The average time between two streams to a remote server. Each stream is canceled in
	 * the end, and a server closes a connection that cancels 500 streams in ten seconds.
	 */
	private static final long PACE = Duration.ofMillis(40).toNanos();

	private static final long BURST = 100 * PACE;

	private static final long RETRY = Duration.ofSeconds(1).toNanos();

	private final ClientThread thread;

	private final Supplier<@Nullable Boolean> isServerLocal;

	private final BiFunction<FeedRequest, StreamReceiver<FeedChunk>, StreamCall> streams;

	private final Runnable onWanted;

	private final Set<FeedReader> readers = new LinkedHashSet<>();

	/** The readers that are in no group, in the order in which they get a stream. */
	private final Set<FeedReader> waiting = new LinkedHashSet<>();

	private final List<FeedGroup> catchUps = new ArrayList<>();

	private final AtomicBoolean planned = new AtomicBoolean();

	private FeedGroup live = new FeedGroup(0, 0);

	/** Whether the live stream must be reopened because it selects the wrong items. */
	private boolean refilter;

	/** Whether a reader has been closed since the live stream was opened. */
	private boolean shrunk;

	/** The time until which the streams that were opened so far use up the pace. */
	private long pacedUntil;

	private @Nullable LinkException stopped;

	/** The weight of the chunks in the queues of all readers. */
	long queuedBytes;

	/**
	 * Creates a feed without any stream.
	 * @param isServerLocal tells whether the read server runs in this process, or returns
	 * {@code null} if there is no read server
	 * @param streams opens a stream that survives a change of server, without calling the
	 * receiver on the calling thread
	 * @param onWanted runs when a local stream has delivered a change that a reader wants
	 */
	SharedFeed(ClientThread thread, Supplier<@Nullable Boolean> isServerLocal,
			BiFunction<FeedRequest, StreamReceiver<FeedChunk>, StreamCall> streams, Runnable onWanted) {
		this.thread = thread;
		this.onWanted = onWanted;
		this.isServerLocal = isServerLocal;
		this.streams = streams;
		this.pacedUntil = thread.nanoTime();
	}

	StreamCall add(FeedRequest request, boolean singleKey, StreamReceiver<FeedChunk> receiver) {
		FeedReader reader = new FeedReader(this, request, singleKey, receiver);
		LinkException failure;
		synchronized (this) {
			failure = this.stopped;
			if (failure == null) {
				this.readers.add(reader);
				this.refilter |= !this.live.selector.covers(request);
				if (!joinLive(reader)) {
					release(reader);
				}
			}
		}
		if (failure != null) {
			reader.end(failure);
		}
		return reader;
	}

	void remove(FeedReader reader) {
		FeedGroup group = reader.group;
		move(reader, null);
		this.readers.remove(reader);
		this.shrunk = true;
		if (this.readers.isEmpty()) {
			close(this.live);
			this.live = new FeedGroup(0, 0);
		}
		if (group != null && this.catchUps.contains(group) && group.readers.all.isEmpty()) {
			close(group);
		}
	}

	/** Lets a reader that was full continue. Called when a chunk has left its queue. */
	void drained(FeedReader reader) {
		FeedGroup group = reader.group;
		if (reader.isFull()) {
			return;
		}
		if (group == null) {
			plan();
		}
		else if (group.held != null) {
			this.thread.execute(group.held);
			group.held = null;
		}
	}

	void stop(LinkException failure) {
		List<FeedReader> ending;
		synchronized (this) {
			this.stopped = failure;
			ending = List.copyOf(this.readers);
		}
		ending.forEach((reader) -> reader.end(failure));
	}

	/** Makes the client thread open the streams that are missing. */
	void plan() {
		plan(0);
	}

	private void plan(long delayNanos) {
		this.thread.loop.scheduleOnce(this.planned, () -> {
			List<FeedReader> served = new ArrayList<>();
			try {
				regroup(served);
			}
			catch (RuntimeException | Error ex) {
				plan(RETRY);
				throw ex;
			}
			finally {
				served.forEach(FeedReader::deliver);
			}
		}, delayNanos);
	}

	private synchronized void regroup(List<FeedReader> served) {
		Boolean local = this.isServerLocal.get();
		if (local == null || this.readers.isEmpty() || this.stopped != null) {
			return;
		}
		long pause = this.pacedUntil - BURST - this.thread.nanoTime();
		if (pause > 0 && !local) {
			plan(pause);
			return;
		}
		// Wait for the first chunk before reopening. Otherwise, a series of new readers
		// could keep the live stream from delivering anything.
		if (this.live.call == null || (this.live.answered && (this.refilter || this.live.local != local))) {
			open(this.live, local ? FeedGroup.EVERYTHING : FeedGroup.union(this.readers), local);
			this.refilter = false;
			this.shrunk = false;
			merge();
		}
		Map<Object, List<FeedReader>> groups = new LinkedHashMap<>();
		for (FeedReader reader : List.copyOf(this.waiting)) {
			if (joinLive(reader)) {
				served.add(reader);
			}
			else {
				groups.computeIfAbsent(groupKey(reader, local), (key) -> new ArrayList<>()).add(reader);
			}
		}
		for (List<FeedReader> members : groups.values()) {
			// A full reader gets a stream only if plenty are free. The stream lets it
			// continue without delay, and lets the server report how far it is behind.
			if (members.get(0).isFull() ? this.catchUps.size() < MAX_CATCH_UPS / 2 : makeRoom()) {
				FeedGroup group = new FeedGroup(members.get(0).history,
						members.stream().mapToLong((reader) -> reader.next).min().orElseThrow());
				this.catchUps.add(group);
				open(group, FeedGroup.union(members), local);
				members.forEach((reader) -> move(reader, group));
			}
		}
	}

	/**
	 * Returns a key that is equal for readers that can share a catch-up stream. A local
	 * stream is cheap, so the local server checks each position separately. A stream from
	 * the first revision is always valid, and would hide the positions of an earlier
	 * history.
	 */
	private Object groupKey(FeedReader reader, boolean local) {
		if (reader.isFull()) {
			return reader;
		}
		return List.of(reader.history,
				(local || reader.next <= 1) ? reader.next : reader.next >= this.live.next - NEAR);
	}

	/**
	 * Returns whether another catch-up stream can be opened. If necessary, a stream that
	 * has had its turn and is still behind is closed, and its readers wait for the next
	 * turn.
	 */
	private boolean makeRoom() {
		if (this.catchUps.size() >= MAX_CATCH_UPS) {
			this.catchUps.stream()
				.filter((group) -> group.held != null || (group.answered && group.next < this.live.next))
				.min(Comparator.comparing((group) -> group.held == null))
				.ifPresent(this::close);
		}
		return this.catchUps.size() < MAX_CATCH_UPS;
	}

	/** Adds the reader to the live stream if the reader is exactly at its position. */
	private boolean joinLive(FeedReader reader) {
		FeedGroup group = this.live;
		if (reader.next == 0 || reader.next != group.next || (reader.history != 0 && reader.history != group.history)
				|| !group.selector.covers(reader.request)) {
			return false;
		}
		if (!reader.begun) {
			reader.offer(FeedChunk.newBuilder(), group.history, group.next);
		}
		move(reader, group);
		return true;
	}

	/** Ends the catch-up streams that have reached the live stream. */
	private void merge() {
		for (FeedGroup group : List.copyOf(this.catchUps)) {
			if (group.answered && this.live.next > 0 && group.next >= this.live.next
					&& group.history == this.live.history
					&& group.readers.all.stream().allMatch((reader) -> this.live.selector.covers(reader.request))) {
				List.copyOf(group.readers.all).forEach((reader) -> move(reader, this.live));
			}
			if (group.readers.all.isEmpty()) {
				close(group);
			}
		}
	}

	private void move(FeedReader reader, @Nullable FeedGroup to) {
		if (to != null) {
			to.readers.add(reader);
		}
		reader.next = reader.position();
		if (reader.group != null) {
			reader.group.readers.remove(reader);
		}
		reader.group = to;
		this.waiting.remove(reader);
	}

	private void release(FeedReader reader) {
		move(reader, null);
		this.waiting.add(reader);
		plan();
	}

	private void open(FeedGroup group, FeedRequest filter, boolean local) {
		FeedSelector selector = new FeedSelector(filter);
		Receiver receiver = new Receiver(group);
		receiver.call = this.streams
			.apply(filter.toBuilder().setFromHistory(group.history).setFromRevision(group.next).build(), receiver);
		cancel(group);
		group.call = receiver.call;
		group.selector = selector;
		group.local = local;
		group.answered = false;
		receiver.call.request(1);
		if (!local) {
			long now = this.thread.nanoTime();
			this.pacedUntil = now + Math.max(0, this.pacedUntil - now) + PACE;
		}
	}

	private void close(FeedGroup group) {
		List.copyOf(group.readers.all).forEach(this::release);
		cancel(group);
		this.catchUps.remove(group);
		if (!this.waiting.isEmpty()) {
			plan();
		}
	}

	private void cancel(FeedGroup group) {
		if (group.call != null) {
			this.thread.execute(group.call::cancel);
			group.call = null;
		}
	}

	private final class Receiver implements StreamReceiver<FeedChunk> {

		private final FeedGroup group;

		private StreamCall call = StreamCall.ENDED;

		Receiver(FeedGroup group) {
			this.group = group;
		}

		@Override
		public void onNext(FeedChunk chunk) {
			List<FeedReader> served = new ArrayList<>();
			boolean more = false;
			try {
				more = accept(chunk, served);
			}
			catch (RuntimeException | Error ex) {
				SharedFeed.this.thread.schedule(() -> onNext(chunk), RETRY);
				logger.error("Failed to distribute the changes up to revision {}. Watches and listeners receive no "
						+ "changes until a retry succeeds.", chunk.getReadTo(), ex);
			}
			served.forEach(FeedReader::deliver);
			if (more) {
				this.call.request(1);
			}
		}

		/** Returns whether the caller must request the next chunk. */
		private boolean accept(FeedChunk chunk, List<FeedReader> served) {
			SharedFeed feed = SharedFeed.this;
			synchronized (feed) {
				if (!Objects.equals(this.group.call, this.call)) {
					return false;
				}
				boolean isLive = this.group == feed.live;
				if (!this.group.answered) {
					plan();
				}
				Set<FeedReader> members = this.group.readers.all;
				if (!isLive && members.size() == 1 && members.iterator().next().isFull()) {
					this.group.held = () -> onNext(chunk);
					return false;
				}
				this.group.dispatch(chunk, feed::release, served);
				if (this.group.local && this.group.wanted) {
					feed.onWanted.run();
				}
				if (isLive && chunk.getGap().getReplaced()) {
					// The catch-up streams may not know yet that their positions are
					// void.
					List.copyOf(feed.catchUps).forEach(feed::close);
				}
				if (isLive && feed.shrunk && this.group.unwanted && !this.group.local) {
					feed.refilter = true;
					plan();
				}
				merge();
				if (!isLive) {
					// A local server sends on the same thread for as long as there is
					// demand, so a long replay would keep the live stream waiting.
					feed.thread.execute(() -> this.call.request(1));
				}
				return isLive;
			}
		}

		// A stream ends only when the client stops, which has ended the readers before.
		@Override
		public void onEnd() {
		}

		@Override
		public void onFailure(LinkException failure) {
		}

	}

}
