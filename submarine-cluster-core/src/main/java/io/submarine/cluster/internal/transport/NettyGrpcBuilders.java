package io.submarine.cluster.internal.transport;

import java.lang.invoke.MethodHandles;
import java.net.SocketAddress;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.submarine.cluster.internal.transport.guard.PortLimits;

/**
 * The only class that refers to {@code io.grpc.netty}. It can use only public members of
 * other classes, because {@link NioOnlyClassLoader} may load it separately from its
 * package.
 */
public final class NettyGrpcBuilders implements GrpcBuilders {

	/** Initializes gRPC's transport, so that preloading this class also covers gRPC. */
	public NettyGrpcBuilders() {
		try {
			MethodHandles.lookup().ensureInitialized(NettyServerBuilder.class);
		}
		catch (IllegalAccessException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Override
	public ServerBuilder<?> server(SocketAddress address, ChannelFactory<ServerChannel> sockets,
			EventLoopGroup acceptor, EventLoopGroup workers, int windowBytes) {
		return NettyServerBuilder.forAddress(address)
			.channelFactory(sockets)
			.bossEventLoopGroup(acceptor)
			.workerEventLoopGroup(workers)
			.flowControlWindow(windowBytes)
			.maxConcurrentCallsPerConnection(PortLimits.CALLS_PER_CONNECTION)
			.maxRstFramesPerWindow(PortLimits.RESETS_PER_WINDOW, Math.toIntExact(PortLimits.WINDOW.toSeconds()));
	}

	@Override
	public ManagedChannelBuilder<?> channel(String target, ChannelFactory<Channel> sockets, EventLoopGroup loop,
			int connectTimeoutMillis, int windowBytes) {
		NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target)
			.channelFactory(sockets)
			.eventLoopGroup(loop)
			.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis)
			.flowControlWindow(windowBytes);
		// With tracing enabled, gRPC searches the class path for OpenCensus for every
		// new channel. That search takes longer than the rest of the connection setup.
		InternalNettyChannelBuilder.setTracingEnabled(builder, false);
		return builder;
	}

}
