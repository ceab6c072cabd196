package io.submarine.cluster.simulation;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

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

/**
 * A connection that keeps the order of its messages in each direction. When it breaks,
 * its calls fail, but requests that are on their way may still arrive, even after the
 * requests of the next connection. A kernel or a proxy keeps sending the data of a closed
 * socket.
 */
final class SimulatedConnection implements Connection {

	private final SimulatedNetwork network;

	private final SimulatedServer server;

	private final SimulatedNetwork.Pipe responses;

	/** The failure handlers of the calls and streams that the client is waiting for. */
	private final Set<Consumer<LinkException>> pending = new LinkedHashSet<>();

	private Socket socket;

	/** New calls fail until the calls in flight have failed. */
	private int breaking;

	private boolean closed;

	SimulatedConnection(SimulatedNetwork network, SimulatedServer server) {
		this.network = network;
		this.server = server;
		this.socket = new Socket(network.requests.to(server.inbox));
		this.responses = network.responses.to(network.clientSide);
		server.connections.add(this);
	}

	private ServerAddress address() {
		return this.server.address;
	}

	private boolean open(Consumer<LinkException> failure) {
		if (this.closed || this.breaking > 0 || !this.server.isUp()) {
			failure.accept(new LinkException(address() + " is not connected", false, null));
			return false;
		}
		return this.pending.add(failure);
	}

	private void toServer(Socket sentOn, Runnable message) {
		SimulatedRuntime addressee = this.server.isUp() ? this.server.runtime() : null;
		sentOn.requests.send(() -> {
			// The requests that follow a lost request are lost, too.
			sentOn.cut |= !this.server.isUp() || this.server.runtime() != addressee
					|| (sentOn != this.socket && this.network.random.nextInt(4) == 0);
			if (!sentOn.cut) {
				message.run();
			}
		});
	}

	/** Sends the last message of a call or a stream. */
	private void finish(Consumer<LinkException> failure, Runnable message) {
		this.responses.send(() -> {
			if (this.pending.remove(failure)) {
				message.run();
			}
		});
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		Consumer<LinkException> failure = receiver::onFailure;
		if (!open(failure)) {
			return;
		}
		this.network.beforeRequest.accept(request);
		toServer(this.socket, () -> this.server.runtime().call(request, new ReplyReceiver() {

			@Override
			public void onReply(CallReply reply) {
				SimulatedNetwork network = SimulatedConnection.this.network;
				if (!network.loses()) {
					finish(failure, () -> receiver.onReply(reply));
				}
				else if (reply.hasRefusal() || network.random.nextBoolean()) {
					// A result may take forever, but a rejection is sent immediately.
					breakDown();
				}
			}

			@Override
			public void onFailure(LinkException cause) {
				finish(failure, () -> failure.accept(cause));
			}

		}));
		if (request.getCommand().hasPut()) {
			toServer(this.socket, this.network::writeArrived);
		}
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		return new RemoteStream<>(receiver, (remote) -> this.server.runtime().scan(request, remote));
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return new RemoteStream<>(receiver, (remote) -> this.server.runtime().feed(request, remote));
	}

	void breakDown() {
		this.socket.streams.forEach(StreamCall::cancel);
		if (this.network.random.nextBoolean()) {
			this.socket.requests.retransmitLate();
		}
		this.socket = new Socket(this.network.requests.to(this.server.inbox));
		this.breaking++;
		this.network.clientSide.execute(() -> {
			List<Consumer<LinkException>> failures = List.copyOf(this.pending);
			this.pending.clear();
			failures.forEach((failure) -> failure.accept(new LinkException(address() + " was lost", true, null)));
			this.breaking--;
		});
	}

	@Override
	public void close() {
		this.closed = true;
		this.server.connections.remove(this);
		this.network.closed(this);
		breakDown();
	}

	/** One underlying socket, which is replaced whenever the connection breaks. */
	private static final class Socket {

		private final List<StreamCall> streams = new ArrayList<>();

		private final SimulatedNetwork.Pipe requests;

		private boolean cut;

		Socket(SimulatedNetwork.Pipe requests) {
			this.requests = requests;
		}

	}

	/** Carries a stream of the server to a receiver in the client. */
	private final class RemoteStream<T> implements StreamCall, StreamReceiver<T> {

		private final Socket openedOn = SimulatedConnection.this.socket;

		private final StreamReceiver<T> receiver;

		private final Consumer<LinkException> failure;

		private StreamCall source = StreamCall.ENDED;

		RemoteStream(StreamReceiver<T> receiver, Function<StreamReceiver<T>, StreamCall> opener) {
			this.receiver = receiver;
			this.failure = receiver::onFailure;
			if (open(this.failure)) {
				toServer(this.openedOn, () -> {
					if (this.openedOn == SimulatedConnection.this.socket) {
						this.source = opener.apply(this);
						this.openedOn.streams.add(this.source);
					}
				});
			}
		}

		@Override
		public void request(int parts) {
			toServer(this.openedOn, () -> this.source.request(parts));
		}

		@Override
		public void cancel() {
			SimulatedConnection.this.pending.remove(this.failure);
			toServer(this.openedOn, () -> this.source.cancel());
		}

		@Override
		public void onNext(T part) {
			SimulatedConnection.this.responses.send(() -> {
				if (SimulatedConnection.this.pending.contains(this.failure)) {
					this.receiver.onNext(part);
				}
			});
		}

		@Override
		public void onEnd() {
			finish(this.failure, this.receiver::onEnd);
		}

		@Override
		public void onFailure(LinkException cause) {
			finish(this.failure, () -> this.failure.accept(cause));
		}

	}

}
