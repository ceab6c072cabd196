package io.submarine.cluster.internal.transport.guard;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;

import org.jspecify.annotations.Nullable;

/**
 * Drops gRPC's log messages about malformed calls and frames. Each has a stack trace, so
 * a caller could fill the disk with them. Messages of the application's own gRPC servers
 * are kept.
 */
final class GrpcLogFilter {

	/** A logger without a reference could be collected, and its filter with it. */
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
