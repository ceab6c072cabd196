package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import com.google.common.base.Throwables;

/**
 * Secures connections with mutual TLS. Each side presents a certificate that the other
 * side must trust, and all traffic is encrypted. A certificate that matches one of the
 * {@link ServerNames} authenticates its holder as a server. Any other trusted certificate
 * authenticates its holder only as a client.
 * <p>
 * When certificates are renewed, new connections use the new certificates, and existing
 * connections stay open.
 */
public final class MutualTls implements ConnectionSecurity {

	private static final Logger log = Loggers.get(MutualTls.class);

	/**
	 * The reason that is reported if the cause of a handshake failure cannot be
	 * determined, which includes the peer closing the connection during the handshake.
	 */
	private static final String UNKNOWN_FAILURE = "the TLS handshake failed";

	private final RateLimitedLog failures = new RateLimitedLog(log);

	private final Supplier<TlsContext> tls;

	private final ServerNames servers;

	/**
	 * The names that are currently accepted in server certificates. Unless names are
	 * configured explicitly, they include the hosts of the cluster's current servers.
	 */
	private volatile ServerNames accepted;

	/**
	 * The open connections on which the caller has claimed the server role, each with the
	 * caller's certificate.
	 */
	private final Map<Channel, Certificate> ofServers = new ConcurrentHashMap<>();

	/**
	 * Creates an instance that obtains its certificates from the given supplier.
	 * @param tls supplies the current TLS context; called for each new connection
	 * @param servers the names that distinguish server certificates from client
	 * certificates
	 */
	public MutualTls(Supplier<TlsContext> tls, ServerNames servers) {
		this.tls = tls;
		this.servers = servers;
		this.accepted = servers;
	}

	@Override
	public void acceptServers(Collection<ServerAddress> others) {
		this.accepted = this.servers.with(others);
		this.ofServers.forEach((channel, certificate) -> {
			if (!this.accepted.has(certificate)) {
				// Bypass TLS, which would wait until the peer has read its alert.
				ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
				if (tls != null) {
					var _ = tls.close();
				}
			}
		});
	}

	/**
	 * Returns whether the certificate is currently accepted for the server role. The
	 * connection is recorded before the check, so that a concurrent call of
	 * {@link #acceptServers} cannot miss a connection that it must close.
	 */
	private boolean acceptAsServer(Channel channel, Certificate certificate) {
		if (this.ofServers.putIfAbsent(channel, certificate) == null) {
			var _ = channel.closeFuture().addListener((closed) -> this.ofServers.remove(channel));
		}
		return this.accepted.has(certificate);
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		SslHandler handler = new TlsHandler(this.tls.get().accepting(), HandshakeQueue.INCOMING.executorFor(channel));
		// Disable Netty's handshake timeout, because the cluster port closes connections
		// that do not authenticate in time.
		handler.setHandshakeTimeoutMillis(0);
		channel.pipeline().addFirst(handler, new ServerHandler(connection));
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		SslHandler handler = new TlsHandler(this.tls.get().connecting(server, !this.servers.configured()),
				HandshakeQueue.OUTGOING.executorFor(channel));
		handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT.toMillis());
		// Accept the target's host even if it is not in the server list. Such an address
		// was supplied by a server that is already authenticated.
		ServerNames names = this.servers.with(List.of(server));
		channel.pipeline().addFirst(handler, new ClientHandler("server " + server, names));
	}

	@Override
	public String toString() {
		return "mutual TLS";
	}

	private static Certificate certificate(ChannelHandlerContext context) throws SSLPeerUnverifiedException {
		SslHandler handler = context.pipeline().get(SslHandler.class);
		return handler.engine().getSession().getPeerCertificates()[0];
	}

	/**
	 * Describes the cause of a failed handshake. The result is safe to log because it
	 * contains no text that the peer sent.
	 */
	private static String describe(Throwable failure) {
		String found = UNKNOWN_FAILURE;
		for (Throwable cause : Throwables.getCausalChain(failure)) {
			if (cause instanceof NotSslRecordException) {
				return "the peer does not use TLS";
			}
			if (cause instanceof CertificateExpiredException) {
				return "the peer's certificate has expired";
			}
			if (cause instanceof CertificateNotYetValidException) {
				return "the peer's certificate is not valid yet";
			}
			if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
				found = "the peer's certificate was not issued by a certificate authority that this instance trusts, "
						+ "or the peer uses a shared secret instead of certificates";
			}
			else if (cause instanceof CertificateException) {
				found = "the peer's certificate does not match the expected host name or is otherwise not valid "
						+ "for this connection";
			}
			else if (cause instanceof SSLException && String.valueOf(cause.getMessage()).startsWith("Empty")) {
				return "the peer did not present a certificate";
			}
		}
		return found;
	}

	/**
	 * Handles the handshake on the connecting side. Subsequent handlers do not see the
	 * connection as active until the server has presented a valid server certificate.
	 * This handler stays in the pipeline until the first data arrives from the server,
	 * because only that data confirms that the server has accepted this instance's
	 * certificate.
	 */
	private final class ClientHandler extends ChannelInboundHandlerAdapter {

		/**
		 * A description of the server, including its address, for use in messages.
		 */
		private final String server;

		private final ServerNames names;

		private boolean failed;

		private ClientHandler(String server, ServerNames names) {
			this.server = server;
			this.names = names;
		}

		/**
		 * Suppresses the event. It is fired later, once the handshake has succeeded.
		 */
		@Override
		public void channelActive(ChannelHandlerContext context) {
		}

		@Override
		public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLPeerUnverifiedException {
			if (!(event instanceof SslHandshakeCompletionEvent completion)) {
				context.fireUserEventTriggered(event);
			}
			else if (completion.isSuccess()) {
				if (this.names.has(certificate(context))) {
					context.fireChannelActive();
				}
				else {
					fail(context, "the peer's certificate does not contain the name of a server (see "
							+ "submarine.cluster.security.ssl.server-names)");
				}
			}
			else if (TlsHandshakes.isClosed(completion.cause())) {
				// Do not log a warning, because a server that is shutting down also
				// closes connections during the handshake.
				this.failed = true;
				context.fireExceptionCaught(completion.cause());
			}
			else {
				fail(context, describe(completion.cause()));
			}
		}

		@Override
		public void channelRead(ChannelHandlerContext context, Object message) {
			context.fireChannelRead(message);
			context.pipeline().remove(this);
		}

		@Override
		public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
			if (cause instanceof DecoderException && cause.getCause() instanceof SSLException) {
				fail(context, "the peer rejected this instance's certificate");
			}
			else {
				context.fireExceptionCaught(cause);
			}
		}

		private void fail(ChannelHandlerContext context, String reason) {
			if (!this.failed) {
				this.failed = true;
				String message = "%s: %s".formatted(this.server, reason);
				MutualTls.this.failures.warn("Could not establish a secure connection to " + message);
				context.fireExceptionCaught(reason.equals(UNKNOWN_FAILURE) ? new IOException(message)
						: new AuthenticationException(message));
				var _ = context.close();
			}
		}

	}

	/**
	 * Handles the handshake on the server side, and reports to the
	 * {@link AuthenticationContext} whether the caller presented a trusted certificate.
	 */
	private final class ServerHandler extends ChannelInboundHandlerAdapter {

		private final AuthenticationContext connection;

		private boolean rejected;

		private ServerHandler(AuthenticationContext connection) {
			this.connection = connection;
		}

		@Override
		public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLPeerUnverifiedException {
			if (!(event instanceof SslHandshakeCompletionEvent completion)) {
				context.fireUserEventTriggered(event);
			}
			else if (completion.isSuccess()) {
				Certificate certificate = certificate(context);
				this.connection
					.authenticated((caller) -> !caller.server() || acceptAsServer(context.channel(), certificate));
				context.pipeline().remove(this);
			}
			else {
				this.rejected = true;
				// Do not report a caller that simply disconnects, such as a TCP health
				// check.
				if (!TlsHandshakes.isClosed(completion.cause())) {
					this.connection.rejected(describe(completion.cause()));
				}
				var _ = context.close();
			}
		}

		@Override
		public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
			if (!this.rejected) {
				context.fireExceptionCaught(cause);
			}
		}

	}

}
