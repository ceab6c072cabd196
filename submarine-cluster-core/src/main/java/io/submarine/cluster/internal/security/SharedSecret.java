package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.Handshake.Greeting;
import io.submarine.cluster.internal.security.Handshake.Proofs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encrypts a connection with {@link ThrowAwayTls}. Within it, both ends prove that they
 * know the same secret, and that nobody is between them:
 * <ol>
 * <li>The client sends a {@link Greeting}, and the server answers with its own.</li>
 * <li>The client sends its {@link Proofs}.</li>
 * <li>The server accepts if one of them is right, and sends its proof for the same
 * secret. Otherwise it sends the reason only.</li>
 * </ol>
 * The secret is never sent, and neither end receives anything that it could test guesses
 * with later: see {@link KeyExchange}. To change the secret without losing a connection,
 * add the new one everywhere, then remove the old one everywhere.
 */
public final class SharedSecret implements ConnectionSecurity {

	private static final Logger log = LoggerFactory.getLogger(SharedSecret.class);

	/** First byte of the server's answer. The server's proof follows. */
	private static final byte ACCEPTED = 0;

	private static final byte NO_COMMON_SECRET = 1;

	private static final byte OTHER_CLUSTER = 2;

	/** A server does not tell strangers its names. */
	private static final Identity SERVER = new Identity("", "", true);

	private final RateLimitedLog failures = new RateLimitedLog(log);

	private final Supplier<List<String>> secrets;

	private final ThrowAwayTls tls;

	/**
	 * Takes the secrets from the given source.
	 * @param secrets called for each new connection; returns 1 to 8 secrets
	 * @throws IllegalStateException if the JVM lacks one of the algorithms
	 */
	public SharedSecret(Supplier<List<String>> secrets) {
		this.secrets = secrets;
		try {
			this.tls = new ThrowAwayTls();
			// Otherwise the first handshake would load these within its time limit.
			this.tls.warmUp();
			encryption(true);
			KeyExchange exchange = new KeyExchange("any secret");
			exchange.key(exchange.share());
		}
		catch (GeneralSecurityException | SSLException ex) {
			throw new IllegalStateException("a shared secret needs TLS 1.3, ECDSA and X25519 in the JVM", ex);
		}
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		SslHandler encryption = encryption(false);
		channel.pipeline().addFirst(encryption, new ServerHandler(encryption, connection), new DelayedWrites());
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		SslHandler encryption = encryption(true);
		channel.pipeline().addFirst(encryption, new ClientHandler(encryption, self, server));
	}

	private SslHandler encryption(boolean connecting) {
		SslHandler handler = new SslHandler(this.tls.engine(connecting), TlsHandshakes.THREAD);
		// Each end has one time limit for TLS and the proofs together.
		handler.setHandshakeTimeoutMillis(0);
		return handler;
	}

	private Handshake handshake(Identity self, Certificate ofServer) throws GeneralSecurityException {
		return new Handshake(self, List.copyOf(this.secrets.get()), ofServer);
	}

	@Override
	public String toString() {
		return "shared secret";
	}

	private static void send(ChannelHandlerContext context, byte[]... parts) {
		var unused = context.writeAndFlush(Unpooled.wrappedBuffer(parts));
	}

	private static byte[] readProof(ByteBuf in) {
		byte[] proof = new byte[Handshake.PROOF_BYTES];
		in.readBytes(proof);
		return proof;
	}

	/** Reads one message of the handshake, and nothing until all of it is there. */
	private interface Step {

		void read(ByteBuf in) throws AuthenticationException;

	}

	/** The ends take turns: each sends a message, and waits for the answer. */
	private abstract static class HandshakeHandler extends ByteToMessageDecoder {

		private final SslHandler encryption;

		/** {@code null} while it is the turn of this end. */
		@Nullable Step expected;

		/** Whether the handshake is over. Further bytes are dropped. */
		boolean ended;

		HandshakeHandler(SslHandler encryption) {
			this.encryption = encryption;
		}

		@Override
		public final void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
			if (!(event instanceof SslHandshakeCompletionEvent completion)) {
				super.userEventTriggered(context, event);
			}
			else if (completion.isSuccess()) {
				onEncrypted(context, this.encryption.engine().getSession());
			}
			else {
				onTlsFailure(context, completion.cause());
			}
		}

		@Override
		public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
			if (cause instanceof DecoderException && cause.getCause() instanceof SSLException failure) {
				onTlsFailure(context, failure);
			}
			else if (!this.ended) {
				context.fireExceptionCaught(cause);
			}
		}

		private void onTlsFailure(ChannelHandlerContext context, Throwable cause) {
			if (TlsHandshakes.isClosed(cause)) {
				var unused = context.close();
			}
			else {
				fail(context, Greeting.OTHER_MODE);
			}
		}

		@Override
		protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
			try {
				if (this.ended) {
					in.skipBytes(in.readableBytes());
				}
				else if (this.expected != null) {
					this.expected.read(in);
				}
				else {
					throw new AuthenticationException("does not wait for its turn");
				}
			}
			catch (AuthenticationException ex) {
				fail(context, String.valueOf(ex.getMessage()));
			}
		}

		final void expectGreeting(Consumer<Greeting> then) {
			this.expected = (in) -> {
				Greeting greeting = Greeting.read(in);
				if (greeting != null) {
					this.expected = null;
					then.accept(greeting);
				}
			};
		}

		/** Computes outside the event loop, and continues on it. */
		final <T> void compute(ChannelHandlerContext context, Callable<T> task, Consumer<T> then) {
			TlsHandshakes.THREAD.execute(() -> {
				try {
					if (context.channel().isActive()) {
						context.executor().execute(continuation(context, task, then));
					}
				}
				catch (RejectedExecutionException ex) {
					// The event loop has ended, and the connection with it.
				}
			});
		}

		private <T> Runnable continuation(ChannelHandlerContext context, Callable<T> task, Consumer<T> then) {
			try {
				T result = task.call();
				return () -> {
					if (!this.ended) {
						then.accept(result);
					}
				};
			}
			catch (InvalidKeyException ex) {
				return () -> fail(context, "sends an invalid key");
			}
			catch (Exception ex) {
				return () -> exceptionCaught(context, ex);
			}
		}

		private void fail(ChannelHandlerContext context, String reason) {
			if (!this.ended) {
				onFailure(context, reason);
			}
		}

		abstract void onEncrypted(ChannelHandlerContext context, SSLSession session);

		/** The reason follows a subject: the other end. */
		abstract void onFailure(ChannelHandlerContext context, String reason);

	}

	/**
	 * The side that connects. The handlers behind it learn that there is a connection
	 * only when the server has proven that it knows the secret, so nothing is sent or
	 * decoded before.
	 */
	private final class ClientHandler extends HandshakeHandler {

		private final Identity self;

		private final ServerAddress server;

		private ClientHandler(SslHandler encryption, Identity self, ServerAddress server) {
			super(encryption);
			this.self = self;
			this.server = server;
		}

		@Override
		public void channelActive(ChannelHandlerContext context) {
			long millis = HANDSHAKE_TIMEOUT.toMillis();
			var ignored = context.executor()
				.schedule(
						() -> close(context, new IOException(
								"%s did not prove that it knows a secret within %s ms".formatted(this.server, millis))),
						millis, TimeUnit.MILLISECONDS);
		}

		@Override
		void onEncrypted(ChannelHandlerContext context, SSLSession session) {
			compute(context, () -> handshake(this.self, session.getPeerCertificates()[0]), (handshake) -> {
				expectGreeting((other) -> compute(context, () -> handshake.withServer(other), (proofs) -> {
					this.expected = (in) -> readAnswer(context, in, proofs);
					send(context, proofs.ofClient().toArray(byte[][]::new));
				}));
				send(context, handshake.greeting().bytes());
			});
		}

		private void readAnswer(ChannelHandlerContext context, ByteBuf in, Proofs proofs)
				throws AuthenticationException {
			byte answer = in.getByte(in.readerIndex());
			if (answer == OTHER_CLUSTER) {
				throw new AuthenticationException("serves no cluster '%s'".formatted(this.self.cluster()));
			}
			if (answer != ACCEPTED) {
				throw new AuthenticationException("has no secret in common with this process");
			}
			if (in.readableBytes() < 1 + Handshake.PROOF_BYTES) {
				return;
			}
			byte[] proof = readProof(in.skipBytes(1));
			if (proofs.ofServer().stream().noneMatch((right) -> MessageDigest.isEqual(right, proof))) {
				throw new AuthenticationException("could not prove that it knows the secret");
			}
			this.ended = true;
			context.fireChannelActive();
			context.pipeline().remove(this);
		}

		@Override
		void onFailure(ChannelHandlerContext context, String reason) {
			SharedSecret.this.failures
				.warn("Not connected to cluster %s: %s %s".formatted(this.self.cluster(), this.server, reason));
			close(context, new AuthenticationException("%s %s".formatted(this.server, reason)));
		}

		/** Not an authentication failure: the server may be stopping, or busy. */
		@Override
		public void channelInactive(ChannelHandlerContext context) throws Exception {
			close(context, new IOException(
					"%s closed the connection before it proved that it knows the secret".formatted(this.server)));
			super.channelInactive(context);
		}

		/** Reports the reason to the other handlers before the connection closes. */
		private void close(ChannelHandlerContext context, IOException reason) {
			if (!this.ended) {
				this.ended = true;
				context.fireExceptionCaught(reason);
				var unused = context.close();
			}
		}

	}

	/** The server's side. */
	private final class ServerHandler extends HandshakeHandler {

		private final AuthenticationContext connection;

		private ServerHandler(SslHandler encryption, AuthenticationContext connection) {
			super(encryption);
			this.connection = connection;
		}

		@Override
		void onEncrypted(ChannelHandlerContext context, SSLSession session) {
			expectGreeting((client) -> compute(context, () -> handshake(SERVER, session.getLocalCertificates()[0]),
					(handshake) -> compute(context, () -> handshake.withClient(client), (proofs) -> {
						this.expected = (in) -> readProofs(context, in, client.identity(), proofs);
						send(context, handshake.greeting().bytes());
					})));
		}

		private void readProofs(ChannelHandlerContext context, ByteBuf in, Identity client, Proofs proofs)
				throws AuthenticationException {
			int count = proofs.ofClient().size();
			if (in.readableBytes() < count * Handshake.PROOF_BYTES) {
				return;
			}
			byte[] own = null;
			for (int i = 0; i < count; i++) {
				if (MessageDigest.isEqual(proofs.ofClient().get(i), readProof(in))) {
					own = proofs.ofServer().get(i);
				}
			}
			if (own == null) {
				throw new AuthenticationException("has no secret in common with this server");
			}
			if (this.connection.member(client.cluster()) == null) {
				reject(context, OTHER_CLUSTER, "it tried to connect to another cluster");
				return;
			}
			this.connection.authenticated(client::equals);
			var unused = context.write(Unpooled.wrappedBuffer(new byte[] { ACCEPTED }, own));
			context.pipeline().remove(DelayedWrites.class);
			context.pipeline().remove(this);
		}

		@Override
		void onFailure(ChannelHandlerContext context, String reason) {
			reject(context, NO_COMMON_SECRET, "it " + reason);
		}

		private void reject(ChannelHandlerContext context, byte answer, String reason) {
			this.ended = true;
			this.connection.rejected(reason);
			send(context, new byte[] { answer });
			// Closes from here: the handlers behind would wait for an answer.
			var unused = context.close();
		}

	}

	/**
	 * Delays what gRPC writes at once, its HTTP/2 settings, until this handler is
	 * removed.
	 */
	private static final class DelayedWrites extends ChannelOutboundHandlerAdapter {

		private @Nullable PendingWriteQueue delayed;

		@Override
		public void handlerAdded(ChannelHandlerContext context) {
			this.delayed = new PendingWriteQueue(context);
		}

		@Override
		public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
			if (this.delayed != null) {
				this.delayed.add(message, promise);
			}
		}

		@Override
		public void flush(ChannelHandlerContext context) {
		}

		@Override
		public void handlerRemoved(ChannelHandlerContext context) {
			if (this.delayed != null) {
				var unused = this.delayed.removeAndWriteAll();
				context.flush();
			}
		}

	}

}
