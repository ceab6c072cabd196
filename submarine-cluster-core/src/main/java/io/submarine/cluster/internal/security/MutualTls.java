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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Both ends show a certificate that the other trusts, and all messages are encrypted. A
 * certificate with the name of a server authenticates a server, any other a client. New
 * certificates are used for new connections. Existing connections stay open.
 */
public final class MutualTls implements ConnectionSecurity {

	private static final Logger log = LoggerFactory.getLogger(MutualTls.class);

	/** Also if the other end closed the connection during the handshake. */
	private static final String UNKNOWN_FAILURE = "the TLS handshake failed";

	private final RateLimitedLog failures = new RateLimitedLog(log);

	private final Supplier<TlsContext> tls;

	private final ServerNames servers;

	/** With the servers that the cluster has now. */
	private volatile ServerNames accepted;

	/** The open connections on which a server has called. */
	private final Map<Channel, Certificate> ofServers = new ConcurrentHashMap<>();

	/**
	 * Takes the certificates from the given source.
	 * @param tls called for each new connection
	 * @param servers tells the certificates of servers from those of clients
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
				// Below HTTP/2, which would wait for the end of all streams.
				ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
				if (tls != null) {
					var unused = tls.close();
				}
			}
		});
	}

	/**
	 * Noted before the check, so that a change of the names cannot miss the connection.
	 */
	private boolean acceptAsServer(Channel channel, Certificate certificate) {
		if (this.ofServers.putIfAbsent(channel, certificate) == null) {
			var unused = channel.closeFuture().addListener((closed) -> this.ofServers.remove(channel));
		}
		return this.accepted.has(certificate);
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		SslHandler handler = new SslHandler(this.tls.get().accepting(), TlsHandshakes.THREAD);
		// The port itself closes connections that take too long.
		handler.setHandshakeTimeoutMillis(0);
		channel.pipeline().addFirst(handler, new ServerHandler(connection));
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		SslHandler handler = new SslHandler(this.tls.get().connecting(server, !this.servers.configured()),
				TlsHandshakes.THREAD);
		handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT.toMillis());
		// An address that is not listed was named by an authenticated server.
		ServerNames names = this.servers.with(List.of(server));
		channel.pipeline()
			.addFirst(handler, new ClientHandler("cluster %s: %s".formatted(self.cluster(), server), names));
	}

	@Override
	public String toString() {
		return "mutual TLS";
	}

	private static Certificate certificate(ChannelHandlerContext context) throws SSLPeerUnverifiedException {
		SslHandler handler = context.pipeline().get(SslHandler.class);
		return handler.engine().getSession().getPeerCertificates()[0];
	}

	/** Describes a failed handshake without any text that the other end sent. */
	private static String describe(Throwable failure) {
		String found = UNKNOWN_FAILURE;
		for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
			if (cause instanceof NotSslRecordException) {
				return "it does not use TLS";
			}
			if (cause instanceof CertificateExpiredException) {
				return "its certificate has expired";
			}
			if (cause instanceof CertificateNotYetValidException) {
				return "its certificate is not valid yet";
			}
			if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
				found = "its certificate was not issued by an authority that this process trusts";
			}
			else if (cause instanceof CertificateException) {
				found = "its certificate has another name";
			}
			else if (cause instanceof SSLException && String.valueOf(cause.getMessage()).startsWith("Empty")) {
				return "it sent no certificate";
			}
		}
		return found;
	}

	/**
	 * The side that connects. The handlers behind it see the connection as open when the
	 * server has shown a server's certificate. This handler stays until the server's
	 * first data, which proves that the server accepted the certificate of this process.
	 */
	private final class ClientHandler extends ChannelInboundHandlerAdapter {

		/** The cluster and the server's address, for messages. */
		private final String server;

		private final ServerNames names;

		private boolean failed;

		private ClientHandler(String server, ServerNames names) {
			this.server = server;
			this.names = names;
		}

		/** Not passed on before the handshake is complete. */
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
					fail(context, "its certificate is not a server's");
				}
			}
			else if (TlsHandshakes.isClosed(completion.cause())) {
				// A server that stops closes connections too: no reason to warn.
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
				fail(context, "it did not accept the certificate of this process");
			}
			else {
				context.fireExceptionCaught(cause);
			}
		}

		private void fail(ChannelHandlerContext context, String reason) {
			if (!this.failed) {
				this.failed = true;
				String message = "%s: %s".formatted(this.server, reason);
				MutualTls.this.failures.warn("Not connected to " + message);
				context.fireExceptionCaught(reason.equals(UNKNOWN_FAILURE) ? new IOException(message)
						: new AuthenticationException(message));
				var unused = context.close();
			}
		}

	}

	/** The server's side. Reports whether the caller has a trusted certificate. */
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
				// A caller that only tests whether the port is open is not reported.
				if (!TlsHandshakes.isClosed(completion.cause())) {
					this.connection.rejected(describe(completion.cause()));
				}
				var unused = context.close();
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
