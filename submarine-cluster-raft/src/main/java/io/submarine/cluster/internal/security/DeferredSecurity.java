package io.submarine.cluster.internal.security;

import java.util.function.Supplier;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Sets up authentication when the first connection needs it. Usually nothing connects to
 * a single instance, which then neither loads TLS and Netty nor needs a secret.
 */
public final class DeferredSecurity implements ConnectionSecurity {

	private final Supplier<ConnectionSecurity> setup;

	private @Nullable ConnectionSecurity security;

	public DeferredSecurity(Supplier<ConnectionSecurity> setup) {
		this.setup = setup;
	}

	private synchronized ConnectionSecurity security() {
		if (this.security == null) {
			this.security = this.setup.get();
		}
		return this.security;
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		try {
			security().accept(channel, connection);
		}
		catch (RuntimeException ex) {
			// The server keeps serving its own instance, and the next connection retries.
			Rejection.install(channel, () -> connection.rejected("it cannot be authenticated. " + ex.getMessage()));
		}
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		security().connect(channel, self, server);
	}

	/** Closes a connection before any of its data is parsed. */
	private static final class Rejection extends SimpleChannelInboundHandler<Object> {

		private final Runnable report;

		private Rejection(Runnable report) {
			this.report = report;
		}

		/** The JVM would load Netty to verify this code in the enclosing class. */
		static void install(Channel channel, Runnable report) {
			channel.pipeline().addFirst(new Rejection(report));
		}

		@Override
		protected void channelRead0(ChannelHandlerContext context, Object data) {
			this.report.run();
			var _ = context.close();
		}

	}

}
