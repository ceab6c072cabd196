package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Serves the change feed of a real state on a simulated clock. Like a server, the model
 * checks the position at which a stream starts, and then sends no empty chunks.
 */
final class FeedServerModel {

	final List<Stream> open = new ArrayList<>();

	final List<FeedRequest> requests = new ArrayList<>();

	long history = 7;

	long bytesSent;

	ClusterState state;

	private final Loop loop;

	private final boolean database;

	private final LongSupplier delayNanos;

	private long row;

	FeedServerModel(Loop loop, boolean database, int retained, LongSupplier delayNanos) {
		this.loop = loop;
		this.database = database;
		this.delayNanos = delayNanos;
		this.state = ClusterState.empty("test", DefaultLimits.limits().toBuilder().setFeedMaxItems(retained).build());
	}

	void apply(Command command) {
		this.row++;
		this.state = this.database
				? ClusterStateMachine.applyRow(this.state, this.row, this.row, List.of(), List.of(command)).state()
				: ClusterStateMachine.apply(this.state, CommandBatch.newBuilder().addCommands(command).build()).state();
		this.open.forEach(Stream::sendLater);
	}

	/** Makes each stream start again at its position, as after a failure. */
	void reconnect() {
		for (Stream stream : this.open) {
			stream.first = true;
			stream.sendLater();
		}
	}

	StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		Stream stream = new Stream(request, receiver);
		this.requests.add(request);
		this.open.add(stream);
		return stream;
	}

	final class Stream implements StreamCall {

		private final FeedRequest request;

		private final StreamReceiver<FeedChunk> receiver;

		private long knownHistory;

		private long next;

		private int demand;

		private boolean first = true;

		private boolean planned;

		Stream(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
			this.request = request;
			this.receiver = receiver;
			this.knownHistory = request.getFromHistory();
			this.next = request.getFromRevision();
		}

		@Override
		public void request(int parts) {
			this.demand += parts;
			sendLater();
		}

		@Override
		public void cancel() {
			FeedServerModel.this.open.remove(this);
		}

		private void sendLater() {
			if (!this.planned) {
				this.planned = true;
				FeedServerModel.this.loop.schedule(this::send, FeedServerModel.this.delayNanos.getAsLong());
			}
		}

		private void send() {
			FeedServerModel server = FeedServerModel.this;
			this.planned = false;
			if (this.demand == 0 || !server.open.contains(this)) {
				return;
			}
			FeedChunk chunk = (this.first && isUnknown()) ? server.state.feedReplaced()
					: server.state.feed(this.request, this.next, 16, 1 << 18);
			this.next = chunk.getReadTo() + 1;
			if (this.first || chunk.hasGap() || chunk.getItemsCount() > 0) {
				chunk = chunk.toBuilder().setHistory(this.first ? server.history : 0).build();
				this.knownHistory = server.history;
				this.first = false;
				this.demand--;
				server.bytesSent += chunk.getSerializedSize();
				this.receiver.onNext(chunk);
			}
		}

		private boolean isUnknown() {
			ClusterState now = FeedServerModel.this.state;
			return this.next > now.revision() + 1
					|| (this.knownHistory != 0 && (this.knownHistory != FeedServerModel.this.history
							|| (now.lacksRevision(this.next - 1) && now.lacksRevision(this.next))));
		}

	}

}
