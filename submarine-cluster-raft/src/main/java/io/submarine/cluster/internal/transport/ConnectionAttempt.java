package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.GenericFutureListener;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.DisconnectException.Reason;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameSocket;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/**
 * Opens the sockets of a {@link Link} once, and closes all of them as soon as one fails.
 * The sockets are opened one after another, so that a rejected attempt costs only one
 * handshake. All methods run on the event loop.
 */
final class ConnectionAttempt {

	private final ServerAddress server;

	private final Identity self;

	private final EventLoop loop;

	private final TransportSettings settings;

	private final List<Requester> lanes = new ArrayList<>();

	private final List<FrameSocket> sockets = new ArrayList<>();

	private final Runnable onEstablished;

	private final Consumer<LinkFailure> onFailure;

	private boolean ended;

	ConnectionAttempt(ServerAddress server, Identity self, int lanes, EventLoop loop, TransportSettings settings,
			Runnable onEstablished, Consumer<LinkFailure> onFailure) {
		this.server = server;
		this.self = self;
		this.loop = loop;
		this.settings = settings;
		this.onEstablished = onEstablished;
		this.onFailure = onFailure;
		for (int lane = 0; lane < lanes; lane++) {
			this.lanes.add(new Requester(server, loop));
		}
	}

	Requester lane(int number) {
		return this.lanes.get(number);
	}

	boolean hasEnded() {
		return this.ended;
	}

	/** Connects to the first of the server's addresses that works. */
	void connect(List<InetAddress> addresses) {
		if (addresses.isEmpty()) {
			fail(LinkFailure.of(this.server,
					new UnknownHostException("cannot resolve the host name " + this.server.host())));
		}
		else if (!this.ended) {
			Channel channel = null;
			try {
				channel = new NioSocketChannel();
				new Lane(channel, addresses).open();
			}
			catch (RuntimeException | Error ex) {
				// For example, the process has no file descriptors left.
				if (channel != null) {
					channel.unsafe().closeForcibly();
				}
				fail(LinkFailure.of(this.server, ex));
			}
		}
	}

	private void fail(LinkFailure failure) {
		if (!this.ended) {
			close();
			this.onFailure.accept(failure);
		}
	}

	/** Closes the sockets without reporting a failure. */
	void close() {
		this.ended = true;
		List.copyOf(this.sockets).forEach((socket) -> socket.close(null));
	}

	void failPending(LinkFailure failure) {
		this.lanes.forEach((lane) -> lane.failAll(failure));
	}

	/** Opens one socket and exchanges the greetings. */
	private final class Lane implements FrameSocket.Listener {

		private final int number = ConnectionAttempt.this.sockets.size();

		private final Channel channel;

		/** The address of this socket, followed by the addresses to try next. */
		private final List<InetAddress> addresses;

		private final FrameSocket socket;

		private @Nullable Future<?> timeout;

		private boolean accepted;

		Lane(Channel channel, List<InetAddress> addresses) {
			this.channel = channel;
			this.addresses = addresses;
			this.socket = new FrameSocket(channel, this, (bytes) -> {
			});
		}

		void open() {
			ConnectionAttempt attempt = ConnectionAttempt.this;
			attempt.settings.security().connect(this.channel, attempt.self, attempt.server);
			this.channel.config()
				.setConnectTimeoutMillis(Math.toIntExact(attempt.settings.links().connectTimeout().toMillis()));
			InetSocketAddress address = new InetSocketAddress(this.addresses.getFirst(), attempt.server.port());
			attempt.sockets.add(this.socket);
			var _ = attempt.loop.register(this.channel)
				.addListener(then(() -> this.channel.connect(address).addListener(then(() -> {
				}))));
		}

		private GenericFutureListener<io.netty.util.concurrent.Future<Void>> then(Runnable next) {
			return (step) -> {
				if (step.isSuccess()) {
					next.run();
				}
				else {
					this.socket.close(step.cause());
				}
			};
		}

		@Override
		public void onConnected() {
			ConnectionAttempt attempt = ConnectionAttempt.this;
			long millis = ConnectionSecurity.HANDSHAKE_TIMEOUT.toMillis();
			this.timeout = attempt.loop.schedule(
					() -> this.socket.close(new DisconnectException(Reason.SILENT,
							"did not respond to the greeting within %s ms".formatted(millis))),
					millis, TimeUnit.MILLISECONDS);
			this.socket.send(new OutgoingFrame(FrameType.GREETING, Frame.NO_ID,
					Greeting.newBuilder()
						.setOldestVersion(FrameType.OLDEST_VERSION)
						.setNewestVersion(FrameType.NEWEST_VERSION)
						.setCluster(attempt.self.cluster())
						.setMember(attempt.self.member())
						.setServer(attempt.self.server())
						.setDestination(attempt.server.toString())
						.setEnvironment(Objects.requireNonNullElse(attempt.settings.environment(), ""))
						.setLane(this.number)
						.build()));
		}

		@Override
		public void onFrame(Frame frame) throws DisconnectException {
			ConnectionAttempt attempt = ConnectionAttempt.this;
			if (this.accepted) {
				lane(this.number).onFrame(frame);
				return;
			}
			GreetingReply reply = frame.parse(GreetingReply.parser());
			if (reply.getVerdict() != GreetingReply.Verdict.ACCEPTED) {
				fail(LinkFailure.of(attempt.server, reply));
				return;
			}
			this.accepted = true;
			cancelTimeout();
			this.socket.establish(attempt.settings.limits().messageBytes(), attempt.settings.links().silence());
			lane(this.number).attach(this.socket);
			if (attempt.sockets.size() < attempt.lanes.size()) {
				connect(this.addresses.subList(0, 1));
			}
			else {
				attempt.onEstablished.run();
			}
		}

		@Override
		public void onClosed(@Nullable Throwable cause) {
			cancelTimeout();
			if (cause == null) {
				return;
			}
			LinkFailure failure = LinkFailure.of(ConnectionAttempt.this.server, cause);
			if (!this.accepted && !failure.isRefusal() && this.addresses.size() > 1) {
				ConnectionAttempt.this.sockets.remove(this.socket);
				connect(this.addresses.subList(1, this.addresses.size()));
			}
			else {
				fail(failure);
			}
		}

		private void cancelTimeout() {
			if (this.timeout != null) {
				this.timeout.cancel(false);
			}
		}

	}

}
