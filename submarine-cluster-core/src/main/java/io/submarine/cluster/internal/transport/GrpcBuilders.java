package io.submarine.cluster.internal.transport;

import java.net.SocketAddress;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;

/**
 * Creates gRPC's builders and applies the settings that are specific to Netty. The rest
 * of the library must not refer to the package {@code io.grpc.netty}, because
 * {@link NioOnlyClassLoader} may load a separate copy of that package.
 */
public interface GrpcBuilders {

	/** The builders that all ports and channels use. */
	GrpcBuilders INSTANCE = NioOnlyClassLoader.loadBuilders(GrpcBuilders.class.getClassLoader());

	ServerBuilder<?> server(SocketAddress address, ChannelFactory<ServerChannel> sockets, EventLoopGroup acceptor,
			EventLoopGroup workers, int windowBytes);

	ManagedChannelBuilder<?> channel(String target, ChannelFactory<Channel> sockets, EventLoopGroup loop,
			int connectTimeoutMillis, int windowBytes);

}
