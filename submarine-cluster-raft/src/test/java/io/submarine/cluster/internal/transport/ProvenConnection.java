package io.submarine.cluster.internal.transport;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.common.primitives.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.frame.FrameType;

import static org.assertj.core.api.Assertions.assertThat;

/** Authenticates itself like a client, and then sends arbitrary bytes. */
final class ProvenConnection extends ChannelInboundHandlerAdapter {

	private static final Identity CLIENT = new Identity(Loopback.CLUSTER, "attacker", false);

	private final byte[] bytes;

	private final AtomicBoolean authenticated = new AtomicBoolean();

	private final ByteArrayOutputStream received = new ByteArrayOutputStream();

	private ProvenConnection(byte[] bytes) {
		this.bytes = bytes;
	}

	/** Fails if the port does not close the connection after these bytes. */
	static void expectClosed(ClusterPort port, TransportSettings settings, byte[] bytes) throws InterruptedException {
		exchange(port, settings, CLIENT, bytes);
	}

	/**
	 * Authenticates with one identity, claims another in the greeting, and then sends a
	 * Raft request of an unknown type.
	 * @return the response to the greeting
	 */
	static GreetingReply claim(ClusterPort port, TransportSettings settings, Identity real, Identity claimed)
			throws Exception {
		Greeting.Builder greeting = RawConnection.greeting(claimed.cluster())
			.setMember(claimed.member())
			.setServer(claimed.server());
		ByteBuffer response = ByteBuffer
			.wrap(exchange(port, settings, real, Bytes.concat(RawConnection.greetingBytes(greeting),
					RawConnection.frameBytes(FrameType.FIRST_OF_RAFT, 1, new byte[0]))));
		return GreetingReply.parseFrom(response.slice(13, response.getInt(0)));
	}

	private static byte[] exchange(ClusterPort port, TransportSettings settings, Identity self, byte[] bytes)
			throws InterruptedException {
		ProvenConnection connection = new ProvenConnection(bytes);
		try (EventLoops loops = new EventLoops()) {
			Channel channel = new Bootstrap().group(loops.next()).channelFactory(() -> {
				NioSocketChannel created = new NioSocketChannel();
				settings.security().connect(created, self, Loopback.address(port));
				return created;
			}).handler(connection).connect("127.0.0.1", port.port()).sync().channel();
			assertThat(channel.closeFuture().await(60, TimeUnit.SECONDS)).as("closed").isTrue();
		}
		assertThat(connection.authenticated).isTrue();
		return connection.received.toByteArray();
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		this.received.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
		ReferenceCountUtil.release(message);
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
