package io.submarine.cluster.simulation;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * A connection that keeps the order of its messages in each direction. When it breaks,
 * its calls fail, but requests that are on their way may still arrive.
 */
final class SimulatedConnection implements Connection {

	private final SimulatedNetwork network;

	private final SimulatedCluster.Server server;

	/** What the client waits for, by how it fails. */
	private final Set<Consumer<LinkException>> pending = new LinkedHashSet<>();

	private final List<Feed> feeds = new ArrayList<>();

	private long lastRequest;

	private long lastAnswer;

	private Socket socket = new Socket();

	/** Calls fail until those in flight have failed. */
	private int breaking;

	private boolean closed;

	SimulatedConnection(SimulatedNetwork network, SimulatedCluster.Server server) {
		this.network = network;
		this.server = server;
		this.lastRequest = network.now();
		this.lastAnswer = network.now();
		server.connections.add(this);
	}

	@Override
	public ServerAddress address() {
		return this.server.address;
	}

	private boolean open(Consumer<LinkException> failure) {
		if (this.closed || this.breaking > 0 || !this.server.up) {
			failure.accept(new LinkException(address() + " is not connected", false, null));
			return false;
		}
		return this.pending.add(failure);
	}

	private void toServer(Runnable message) {
		Socket sentOn = this.socket;
		long delay = Math.max(this.lastRequest - this.network.now(), this.network.latency());
		this.lastRequest = this.network.now() + delay;
		this.network.serverSide.schedule(() -> {
			// What follows a lost request is lost, too.
			sentOn.cut |= !this.server.up || (sentOn != this.socket && this.network.random.nextInt(4) == 0);
			if (!sentOn.cut) {
				message.run();
			}
		}, delay);
	}

	private void toClient(Runnable message) {
		long delay = Math.max(this.lastAnswer - this.network.now(), this.network.latency());
		this.lastAnswer = this.network.now() + delay;
		this.network.clientSide.schedule(message, delay);
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		Consumer<LinkException> failure = receiver::onFailure;
		if (!open(failure)) {
			return;
		}
		toServer(() -> {
			if (this.server.drops(request)) {
				return;
			}
			CallReply reply = this.server.answer(request).setId(request.getId()).build();
			if (!this.network.loses()) {
				toClient(() -> {
					if (this.pending.remove(failure)) {
						receiver.onReply(reply);
					}
				});
			}
			else if (reply.hasRefusal() || this.network.random.nextBoolean()) {
				// A result may take for ever, but a refusal is sent at once.
				breakDown();
			}
		});
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		Scan scan = new Scan(request.toBuilder().setPageSize(SimulatedCluster.PAGE).build(), receiver);
		var unused = open(scan.failure);
		return scan;
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		Feed feed = new Feed(request, receiver);
		if (open(feed.failure)) {
			toServer(feed::begin);
		}
		return feed;
	}

	void pump() {
		this.feeds.forEach(Feed::pump);
	}

	void pumpSoon() {
		if (!this.feeds.isEmpty()) {
			this.network.serverSide.execute(this::pump);
		}
	}

	void breakDown() {
		this.socket = new Socket();
		this.feeds.clear();
		this.breaking++;
		this.network.clientSide.execute(() -> {
			failPending();
			this.breaking--;
		});
	}

	private void failPending() {
		List<Consumer<LinkException>> failures = List.copyOf(this.pending);
		this.pending.clear();
		failures.forEach((failure) -> failure.accept(new LinkException(address() + " was lost", true, null)));
	}

	@Override
	public void close() {
		this.closed = true;
		this.server.connections.remove(this);
		this.network.closed(this);
		breakDown();
	}

	/** From one break to the next. */
	private static final class Socket {

		private boolean cut;

	}

	private final class Scan implements StreamCall {

		private final ScanRequest request;

		private final StreamReceiver<ScanPage> receiver;

		private final Consumer<LinkException> failure;

		private @Nullable ClusterState state;

		private @Nullable String after = "";

		Scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
			this.request = request;
			this.receiver = receiver;
			this.failure = receiver::onFailure;
		}

		@Override
		public void request(int parts) {
			for (int i = 0; i < parts; i++) {
				toServer(this::sendPage);
			}
		}

		private void sendPage() {
			SimulatedCluster.Server server = SimulatedConnection.this.server;
			if (this.after == null) {
				return;
			}
			if (this.state == null) {
				if (!server.has(this.request.getDataSet())
						|| !server.mayRead(this.request.getConsistency(), this.request.getMinRevision())) {
					end(() -> this.receiver.onFailure(new LinkException("the scan was refused", true, null)));
					return;
				}
				this.state = server.state();
			}
			ScanPage page = this.state.scan(this.request, this.after);
			this.after = page.getNext();
			toClient(() -> {
				if (SimulatedConnection.this.pending.contains(this.failure)) {
					this.receiver.onNext(page);
				}
			});
			if (this.after.isEmpty()) {
				end(this.receiver::onEnd);
			}
		}

		private void end(Runnable last) {
			this.after = null;
			toClient(() -> {
				if (SimulatedConnection.this.pending.remove(this.failure)) {
					last.run();
				}
			});
		}

		@Override
		public void cancel() {
			SimulatedConnection.this.pending.remove(this.failure);
		}

	}

	private final class Feed implements StreamCall {

		private final FeedRequest request;

		private final StreamReceiver<FeedChunk> receiver;

		private final Consumer<LinkException> failure;

		private long position;

		private int demand;

		private boolean replaced;

		private boolean begun;

		Feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
			this.request = request;
			this.receiver = receiver;
			this.failure = receiver::onFailure;
			this.position = request.getFromRevision();
		}

		private boolean isOpen() {
			return SimulatedConnection.this.pending.contains(this.failure) && SimulatedConnection.this.breaking == 0;
		}

		private boolean isUnknown() {
			return !SimulatedConnection.this.server.has(this.request.getFromDataSet())
					|| this.position > SimulatedConnection.this.server.state().revision() + 1;
		}

		void begin() {
			SimulatedCluster.Server server = SimulatedConnection.this.server;
			if (!server.has(this.request.getDataSet()) || (isUnknown() && !server.synchronize())) {
				toClient(() -> {
					if (SimulatedConnection.this.pending.remove(this.failure)) {
						this.receiver.onFailure(new LinkException("the feed was refused", true, null));
					}
				});
			}
			else if (isOpen()) {
				this.replaced = isUnknown();
				SimulatedConnection.this.feeds.add(this);
				pump();
			}
		}

		void pump() {
			ClusterState state = SimulatedConnection.this.server.state();
			while (this.demand > 0 && (!this.begun || this.position <= state.revision())) {
				FeedChunk read = (this.replaced && !this.begun) ? state.feedReplaced()
						: state.feed(this.request, this.position, 3, 1_000_000);
				this.position = read.getReadTo() + 1;
				if (!this.begun || read.getItemsCount() > 0 || read.hasGap()) {
					FeedChunk chunk = this.begun ? read : read.toBuilder().setDataSet(state.dataSet()).build();
					this.begun = true;
					this.demand--;
					toClient(() -> {
						if (SimulatedConnection.this.pending.contains(this.failure)) {
							this.receiver.onNext(chunk);
						}
					});
				}
			}
		}

		@Override
		public void request(int parts) {
			toServer(() -> {
				this.demand += parts;
				if (SimulatedConnection.this.feeds.contains(this)) {
					pump();
				}
			});
		}

		@Override
		public void cancel() {
			SimulatedConnection.this.pending.remove(this.failure);
			SimulatedConnection.this.feeds.remove(this);
		}

	}

}
