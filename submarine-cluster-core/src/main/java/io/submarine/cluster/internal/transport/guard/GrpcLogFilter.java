package io.submarine.cluster.internal.transport.guard;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;

import org.jspecify.annotations.Nullable;

/**
 * Suppresses the messages that gRPC logs about malformed calls and frames on a cluster
 * port. Each message includes a stack trace, so a caller could otherwise fill the disk
 * with log output. The filter recognizes cluster ports by their thread names, so messages
 * from the application's own gRPC servers are still logged.
 */
final class GrpcLogFilter {

	/**
	 * Strong references to the filtered loggers. Without them, a logger could be garbage
	 * collected, and its filter would be lost.
	 */
	private static final List<Logger> LOGGERS = List.of(Logger.getLogger("io.grpc.netty.NettyServerStream"),
			Logger.getLogger("io.grpc.netty.NettyServerHandler"),
			Logger.getLogger("io.grpc.netty.NettyServerTransport.connections"));

	private static boolean installed;

	private GrpcLogFilter() {
	}

	static synchronized void install() {
		if (!installed) {
			installed = true;
			LOGGERS.forEach((logger) -> logger.setFilter(exceptFromPorts(logger.getFilter())));
		}
	}

	private static Filter exceptFromPorts(@Nullable Filter before) {
		return (message) -> !Thread.currentThread().getName().startsWith(PortGuard.THREADS)
				&& (before == null || before.isLoggable(message));
	}

}
