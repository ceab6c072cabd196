package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

/**
 * Checks that a server sends each change to its change feed streams without delay. The
 * clients cannot detect a lost wake-up, because the next log entry resumes the stream.
 */
final class ObservedFeeds {

	private final List<ObservedStream> streams = new ArrayList<>();

	private final SimulatedScheduler time;

	private final Runnable whileSending;

	private Duration lastActivity = Duration.ZERO;

	/**
	 * Creates an observer for one server.
	 * @param whileSending runs whenever the server sends a chunk, as another thread could
	 */
	ObservedFeeds(SimulatedScheduler time, Runnable whileSending) {
		this.time = time;
		this.whileSending = whileSending;
	}

	StreamCall open(FeedRequest request, StreamReceiver<FeedChunk> receiver,
			Function<StreamReceiver<FeedChunk>, StreamCall> opener) {
		ObservedStream stream = new ObservedStream(request, receiver);
		this.streams.add(stream);
		stream.source = opener.apply(stream);
		return stream;
	}

	/**
	 * Checks the streams against the state that the server is about to replace. Sending
	 * takes no simulated time, so the server must have finished if any time has passed
	 * since it published that state or received a request for more chunks.
	 */
	void beforePublishing(ClusterState previous) {
		if (!this.time.elapsed().equals(this.lastActivity)) {
			this.streams.forEach((stream) -> stream.checkCaughtUp(previous));
		}
		this.lastActivity = this.time.elapsed();
	}

	private final class ObservedStream implements StreamCall, StreamReceiver<FeedChunk> {

		private final FeedRequest request;

		private final StreamReceiver<FeedChunk> receiver;

		private StreamCall source = StreamCall.ENDED;

		private long demand;

		/** The revision up to which nothing is missing, or -1 before the first chunk. */
		private long completeTo = -1;

		ObservedStream(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
			this.request = request;
			this.receiver = receiver;
		}

		void checkCaughtUp(ClusterState state) {
			long from = Math.max(this.completeTo + 1, state.feedFirstRevision());
			if (this.demand > 0 && this.completeTo >= 0 && from <= state.revision()) {
				FeedChunk unsent = state.feed(this.request, from, 1_000, 1 << 20);
				History.require(unsent.getItemsCount() == 0, "a change is not sent to a waiting reader", unsent);
				this.completeTo = unsent.getReadTo();
			}
		}

		@Override
		public void request(int parts) {
			ObservedFeeds.this.lastActivity = ObservedFeeds.this.time.elapsed();
			this.demand += parts;
			this.source.request(parts);
		}

		@Override
		public void cancel() {
			ObservedFeeds.this.streams.remove(this);
			this.source.cancel();
		}

		@Override
		public void onNext(FeedChunk chunk) {
			ObservedFeeds.this.lastActivity = ObservedFeeds.this.time.elapsed();
			this.demand--;
			this.completeTo = chunk.getReadTo();
			this.receiver.onNext(chunk);
			ObservedFeeds.this.whileSending.run();
		}

		@Override
		public void onEnd() {
			ObservedFeeds.this.streams.remove(this);
			this.receiver.onEnd();
		}

		@Override
		public void onFailure(LinkException cause) {
			ObservedFeeds.this.streams.remove(this);
			this.receiver.onFailure(cause);
		}

	}

}
