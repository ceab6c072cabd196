package io.submarine.cluster.test;

import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.AuthenticationContext;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.test.SocketHooks;

/** Lets {@link Links} cut the connections of a server list. */
final class Sockets implements SocketHooks {

	private final Set<ChannelHandlerContext> open = ConcurrentHashMap.newKeySet();

	private final Links links;

	Sockets(Links links) {
		this.links = links;
		links.onCut(this::close);
	}

	private void close() {
		// Closing the channel itself would let TLS send its queued data first.
		for (ChannelHandlerContext socket : this.open) {
			var _ = socket.close().awaitUninterruptibly();
		}
	}

	@Override
	public ConnectionSecurity decorate(ConnectionSecurity security) {
		return new ConnectionSecurity() {

			@Override
			public void accept(Channel channel, AuthenticationContext connection) {
				security.accept(channel, connection);
				channel.pipeline().addFirst(new Gate());
			}

			@Override
			public void connect(Channel channel, Identity self, ServerAddress server) {
				security.connect(channel, self, server);
				channel.pipeline().addFirst(new Gate());
			}

			@Override
			public void acceptServers(Collection<ServerAddress> servers) {
				security.acceptServers(servers);
			}

			@Override
			public String toString() {
				return security.toString();
			}

		};
	}

	/** Registers a socket, and rejects it if it is opened while the links are cut. */
	private final class Gate extends ChannelDuplexHandler {

		@Override
		public void handlerAdded(ChannelHandlerContext context) {
			Sockets.this.open.add(context);
		}

		@Override
		public void handlerRemoved(ChannelHandlerContext context) {
			Sockets.this.open.remove(context);
		}

		@Override
		public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local,
				ChannelPromise promise) throws Exception {
			if (Sockets.this.links.isCut()) {
				promise.tryFailure(new ConnectException(Links.REASON));
				var _ = context.close();
			}
			else {
				super.connect(context, remote, local, promise);
			}
		}

		@Override
		public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
			if (Sockets.this.links.isCut()) {
				ReferenceCountUtil.release(message);
				var _ = context.close();
			}
			else {
				super.channelRead(context, message);
			}
		}

	}

}
