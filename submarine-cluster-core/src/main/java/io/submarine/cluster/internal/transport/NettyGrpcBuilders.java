package io.submarine.cluster.internal.transport;

import java.net.SocketAddress;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.submarine.cluster.internal.transport.guard.PortLimits;

/** Creates gRPC's builders and applies the settings that are specific to Netty. */
final class NettyGrpcBuilders {

	private NettyGrpcBuilders() {
	}

	static ServerBuilder<?> server(SocketAddress address, ChannelFactory<ServerChannel> sockets,
			EventLoopGroup acceptor, EventLoopGroup workers, int windowBytes) {
		return NettyServerBuilder.forAddress(address)
			.channelFactory(sockets)
			.bossEventLoopGroup(acceptor)
			.workerEventLoopGroup(workers)
			.flowControlWindow(windowBytes)
			.maxConcurrentCallsPerConnection(PortLimits.CALLS_PER_CONNECTION)
			.maxRstFramesPerWindow(PortLimits.RESETS_PER_WINDOW, Math.toIntExact(PortLimits.WINDOW.toSeconds()));
	}

	static ManagedChannelBuilder<?> channel(String target, ChannelFactory<Channel> sockets, EventLoopGroup loop,
			int connectTimeoutMillis, int windowBytes) {
		return NettyChannelBuilder.forTarget(target)
			.channelFactory(sockets)
			.eventLoopGroup(loop)
			.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis)
			.flowControlWindow(windowBytes);
	}

}
