package io.submarine.cluster.internal.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.submarine.cluster.internal.security.Identity;

import static org.assertj.core.api.Assertions.assertThat;

/** Authenticates itself like a client, and then sends arbitrary bytes. */
final class ProvenConnection extends ChannelInboundHandlerAdapter {

	private static final Identity CLIENT = new Identity(Loopback.CLUSTER, "attacker", false);

	private final byte[] bytes;

	private final AtomicBoolean authenticated = new AtomicBoolean();

	private ProvenConnection(byte[] bytes) {
		this.bytes = bytes;
	}

	/** Fails if the port does not close the connection after these bytes. */
	static void expectClosed(ClusterPort port, TransportSettings settings, byte[] bytes) throws InterruptedException {
		ProvenConnection connection = new ProvenConnection(bytes);
		try (EventLoops loops = new EventLoops()) {
			Channel channel = new Bootstrap().group(loops.next()).channelFactory(() -> {
				NioSocketChannel created = new NioSocketChannel();
				settings.security().connect(created, CLIENT, Loopback.address(port));
				return created;
			}).handler(connection).connect("127.0.0.1", port.port()).sync().channel();
			assertThat(channel.closeFuture().await(60, TimeUnit.SECONDS)).as("closed").isTrue();
		}
		assertThat(connection.authenticated).isTrue();
	}

	@Override
	public void channelActive(ChannelHandlerContext context) {
		this.authenticated.set(true);
		var _ = context.writeAndFlush(Unpooled.wrappedBuffer(this.bytes));
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
		// The port closed the connection before it had read all bytes.
	}

}
