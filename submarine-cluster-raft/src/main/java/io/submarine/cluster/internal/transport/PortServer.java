package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.TimeUnit;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.transport.ClusterPort.PeerService;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameSocket;
import io.submarine.cluster.internal.transport.guard.AcceptedConnection;
import io.submarine.cluster.internal.transport.guard.GreetingRules;
import io.submarine.cluster.internal.transport.guard.PortGuard;

/**
 * Accepts the connections of a {@link ClusterPort}. It is a separate class so that a port
 * to which nothing connects never loads Netty.
 */
final class PortServer {

	private static final long CLOSE_SECONDS = 5;

	/**
	 * A dedicated event loop for the listening socket. It runs nothing else, so the
	 * socket can be closed even while one of the worker event loops is blocked.
	 */
	private final EventLoops acceptor = new EventLoops(1);

	private final PortGuard guard;

	private final @Nullable ClusterService clients;

	private final @Nullable PeerService peers;

	private @Nullable Channel listening;

	PortServer(TransportSettings settings, GreetingRules rules, @Nullable ClusterService clients,
			@Nullable PeerService peers) {
		this.clients = clients;
		this.peers = peers;
		this.guard = new PortGuard(settings.limits(), settings.links().silence(), settings.security(), rules,
				this::responder);
	}

	/**
	 * Takes over a bound socket, including the connections that wait in its backlog. The
	 * caller must close this server even if the method fails.
	 */
	void start(ServerSocketChannel socket, EventLoops workers) throws IOException {
		ChannelFuture started = this.guard.listenOn(socket, this.acceptor.group(), workers.group())
			.awaitUninterruptibly();
		if (!started.isSuccess()) {
			throw new IOException(started.cause().getMessage(), started.cause());
		}
		this.listening = started.channel();
	}

	private FrameSocket.Listener responder(AcceptedConnection connection) {
		return (!connection.isPeer() && this.clients != null) ? new ClientResponder(connection.socket(), this.clients)
				: new PeerResponder(connection, connection.isPeer() ? this.peers : null);
	}

	ServerStats.Port stats() {
		return this.guard.stats();
	}

	void close() {
		Channel channel = this.listening;
		this.listening = null;
		if (channel != null) {
			var _ = channel.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
		}
		this.acceptor.close();
		this.guard.closeAll();
	}

	/** Passes the requests of another server on, or rejects them without a service. */
	private static final class PeerResponder extends Responder {

		private final String caller;

		private final @Nullable PeerService service;

		PeerResponder(AcceptedConnection connection, @Nullable PeerService service) {
			super(connection.socket());
			this.caller = connection.toString();
			this.service = service;
		}

		@Override
		void handle(Frame frame) throws DisconnectException {
			if (this.service == null) {
				throw frame.unexpected();
			}
			this.service.handle(frame, this.caller, expectResponse(frame));
		}

		@Override
		public void onClosed(@Nullable Throwable cause) {
		}

	}

}
