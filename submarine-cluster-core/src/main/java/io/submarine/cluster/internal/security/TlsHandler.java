package io.submarine.cluster.internal.security;

import java.util.concurrent.Executor;

import javax.net.ssl.SSLEngine;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;

/**
 * A TLS handler that ignores the failures of a connection that has already been closed.
 * <p>
 * A computation on the handshake thread can fail after the connection has been closed and
 * its handlers have been removed. The failure would then reach the end of the pipeline,
 * where Netty logs it with a stack trace and without a rate limit, so an unauthenticated
 * peer could fill the disk with log output.
 */
final class TlsHandler extends SslHandler {

	TlsHandler(SSLEngine engine, Executor computations) {
		super(engine, computations);
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
		if (!context.isRemoved()) {
			super.exceptionCaught(context, cause);
		}
	}

}
