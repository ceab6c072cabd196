package io.submarine.cluster.internal.security;

import java.util.concurrent.Executor;

import javax.net.ssl.SSLEngine;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;

/**
 * A TLS handler whose connection can be closed while a computation is pending on the
 * handshake thread.
 */
final class TlsHandler extends SslHandler {

	TlsHandler(SSLEngine engine, Executor computations) {
		super(engine, computations);
	}

	/**
	 * Abandons an unfinished handshake by closing the socket, without a TLS alert.
	 * Otherwise, Netty keeps the socket open until the pending computation has finished.
	 * The peer may be unable to decrypt the alert and respond with
	 * {@code handshake_failure}, which this side would report as a wrong configuration.
	 */
	@Override
	public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
		if (handshakeFuture().isDone()) {
			super.close(context, promise);
		}
		else {
			var _ = context.close(promise);
		}
	}

	/**
	 * Ignores a computation that fails after the connection has been closed and its
	 * handlers have been removed. The failure would reach the end of the pipeline, where
	 * Netty logs it with a stack trace and without a rate limit, so an unauthenticated
	 * peer could fill the disk with log output.
	 */
	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
		if (!context.isRemoved()) {
			super.exceptionCaught(context, cause);
		}
	}

}
