package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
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
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.Handshake.Greeting;
import io.submarine.cluster.internal.security.Handshake.Proofs;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Secures connections with a shared secret. The connection is first encrypted with
 * {@link EphemeralTls}. Over the encrypted connection, both sides then prove that they
 * know the same secret and that there is no man in the middle:
 * <ol>
 * <li>The client sends a {@link Greeting}, and the server responds with its own
 * greeting.</li>
 * <li>The client sends its {@link Proofs}.</li>
 * <li>If one of the proofs is correct, the server accepts the client and sends its own
 * proof for the same secret. Otherwise, the server sends only a rejection code.</li>
 * </ol>
 * <p>
 * The secret is never transmitted, and neither side receives any data that would allow
 * offline guessing (see {@link KeyExchange}). To rotate the secret without losing
 * connections, first add the new secret to all instances, and then remove the old secret
 * from all instances.
 */
public final class SharedSecret implements ConnectionSecurity {

	private static final Logger log = Loggers.get(SharedSecret.class);

	/**
	 * The first byte of the server's response if the client is accepted. It is followed
	 * by the server's proof.
	 */
	private static final byte ACCEPTED = 0;

	private static final byte NO_COMMON_SECRET = 1;

	private static final byte OTHER_CLUSTER = 2;

	/**
	 * The blank identity that a server sends in its greeting, so that it does not reveal
	 * its cluster name or address to an unauthenticated caller.
	 */
	private static final Identity SERVER = new Identity("", "", true);

	private final RateLimitedLog failures = new RateLimitedLog(log);

	private final PreparedSecrets secrets;

	private final EphemeralTls tls;

	/**
	 * Creates an instance that obtains its secrets from the given supplier.
	 * @param secrets supplies between 1 and 8 secrets; called once by this constructor,
	 * and for each new connection
	 * @throws IllegalStateException if the JVM does not support a required cryptographic
	 * algorithm
	 */
	public SharedSecret(Supplier<List<String>> secrets) {
		this.secrets = new PreparedSecrets(secrets);
		try {
			this.tls = new EphemeralTls();
			// Load the cryptographic classes now. Otherwise, loading them would count
			// toward the timeout of the first handshake.
			this.tls.warmUp();
			encryption(true, Runnable::run);
			// Prepare the initial secrets before a peer can measure how long that takes.
			KeyExchange exchange = new KeyExchange(this.secrets.get().get(0));
			exchange.key(exchange.share());
		}
		catch (GeneralSecurityException | SSLException ex) {
			throw new IllegalStateException(
					"Cannot initialize shared secret authentication. It requires a JVM that supports TLS "
							+ "1.3, ECDSA and X25519.",
					ex);
		}
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		Executor computations = HandshakeQueue.INCOMING.executorFor(channel);
		SslHandler encryption = encryption(false, computations);
		channel.pipeline().addFirst(encryption, new ServerHandler(encryption, computations, connection));
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		Executor computations = HandshakeQueue.OUTGOING.executorFor(channel);
		SslHandler encryption = encryption(true, computations);
		channel.pipeline().addFirst(encryption, new ClientHandler(encryption, computations, self, server));
	}

	private SslHandler encryption(boolean connecting, Executor computations) {
		SslHandler handler = new TlsHandler(this.tls.engine(connecting), computations);
		// Disable Netty's handshake timeout. Each side applies a single timeout that
		// covers both the TLS handshake and the exchange of proofs.
		handler.setHandshakeTimeoutMillis(0);
		return handler;
	}

	private Handshake handshake(Identity self, Certificate ofServer) throws GeneralSecurityException {
		return new Handshake(self, this.secrets.get(), ofServer);
	}

	@Override
	public String toString() {
		return "shared secret";
	}

	private static void send(ChannelHandlerContext context, byte[]... parts) {
		var _ = context.writeAndFlush(Unpooled.wrappedBuffer(parts));
	}

	private static byte[] readProof(ByteBuf in) {
		byte[] proof = new byte[Handshake.PROOF_BYTES];
		in.readBytes(proof);
		return proof;
	}

	/**
	 * Reads one handshake message. A step consumes no bytes until the whole message has
	 * been received.
	 */
	private interface Step {

		void read(ByteBuf in) throws AuthenticationException;

	}

	/**
	 * The server's greeting for one client, and the proofs that result from both
	 * greetings.
	 */
	private record Response(Greeting greeting, Proofs proofs) {

	}

	/**
	 * Base class for both sides of the handshake. The sides take turns: each side sends
	 * one message and then waits for the peer's response.
	 */
	private abstract static class HandshakeHandler extends ByteToMessageDecoder {

		private final SslHandler encryption;

		private final Executor computations;

		/**
		 * The step that reads the peer's next message, or {@code null} while it is this
		 * side's turn and the peer must not send anything.
		 */
		@Nullable Step expected;

		/**
		 * Whether the handshake has finished. Any bytes that this handler receives
		 * afterward are discarded.
		 */
		boolean ended;

		HandshakeHandler(SslHandler encryption, Executor computations) {
			this.encryption = encryption;
			this.computations = computations;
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
			else if (!this.ended && !context.isRemoved()) {
				// After its removal, the handler must not pass failures on, for the same
				// reason as TlsHandler.
				context.fireExceptionCaught(cause);
			}
		}

		void onTlsFailure(ChannelHandlerContext context, Throwable cause) {
			if (TlsHandshakes.isClosed(cause)) {
				var _ = context.close();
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
					throw new AuthenticationException("sent data out of turn during the shared secret handshake");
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

		/**
		 * Runs a cryptographic computation on the handshake thread, so that it does not
		 * block the event loop, and then passes the result to the callback on the event
		 * loop.
		 */
		final <T> void compute(ChannelHandlerContext context, Callable<T> task, Consumer<T> then) {
			this.computations.execute(() -> {
				try {
					context.executor().execute(continuation(context, task, then));
				}
				catch (RejectedExecutionException ex) {
					// The event loop has shut down and closed the connection, so the
					// result is not needed.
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
				return () -> fail(context, "sent an invalid public key during the shared secret handshake");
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

		/**
		 * Called when the handshake fails. The reason is a phrase without a subject, such
		 * as "sent an invalid public key", and the implementation prepends a description
		 * of the peer.
		 */
		abstract void onFailure(ChannelHandlerContext context, String reason);

	}

	/**
	 * Handles the handshake on the connecting side. Subsequent handlers do not see the
	 * connection as active until the server has proved that it knows the secret, so no
	 * frame is sent or decoded before then.
	 */
	private final class ClientHandler extends HandshakeHandler {

		private final Identity self;

		private final ServerAddress server;

		private ClientHandler(SslHandler encryption, Executor computations, Identity self, ServerAddress server) {
			super(encryption, computations);
			this.self = self;
			this.server = server;
		}

		@Override
		public void channelActive(ChannelHandlerContext context) {
			long millis = HANDSHAKE_TIMEOUT.toMillis();
			var ignored = context.executor()
				.schedule(() -> close(context, new IOException(
						"%s did not complete the shared secret handshake within %s ms".formatted(this.server, millis))),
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

		@Override
		void onTlsFailure(ChannelHandlerContext context, Throwable cause) {
			if (TlsHandshakes.isClosed(cause) || TlsHandshakes.showsOtherMode(cause)) {
				super.onTlsFailure(context, cause);
			}
			else {
				close(context, new IOException(
						"the TLS handshake with %s failed and will be retried".formatted(this.server), cause));
			}
		}

		private void readAnswer(ChannelHandlerContext context, ByteBuf in, Proofs proofs)
				throws AuthenticationException {
			byte answer = in.getByte(in.readerIndex());
			if (answer == OTHER_CLUSTER) {
				throw new AuthenticationException("does not belong to cluster '%s'".formatted(this.self.cluster()));
			}
			if (answer != ACCEPTED) {
				throw new AuthenticationException("has no shared secret in common with this instance");
			}
			if (in.readableBytes() < 1 + Handshake.PROOF_BYTES) {
				return;
			}
			byte[] proof = readProof(in.skipBytes(1));
			if (proofs.ofServer().stream().noneMatch((right) -> MessageDigest.isEqual(right, proof))) {
				throw new AuthenticationException("failed to prove that it knows the shared secret");
			}
			this.ended = true;
			context.fireChannelActive();
			context.pipeline().remove(this);
		}

		@Override
		void onFailure(ChannelHandlerContext context, String reason) {
			SharedSecret.this.failures
				.warn("Could not establish a secure connection because server %s %s".formatted(this.server, reason));
			close(context, new AuthenticationException("%s %s".formatted(this.server, reason)));
		}

		/**
		 * Reports a connection that was closed during the handshake as an ordinary I/O
		 * failure. It is not treated as an authentication failure because the server may
		 * be shutting down or overloaded.
		 */
		@Override
		public void channelInactive(ChannelHandlerContext context) throws Exception {
			close(context, new IOException(
					"%s closed the connection before the shared secret handshake was complete".formatted(this.server)));
			super.channelInactive(context);
		}

		/**
		 * Passes the failure to the subsequent handlers and then closes the connection,
		 * so that they can report the actual cause.
		 */
		private void close(ChannelHandlerContext context, IOException reason) {
			if (!this.ended) {
				this.ended = true;
				context.fireExceptionCaught(reason);
				var _ = context.close();
			}
		}

	}

	/**
	 * Handles the handshake on the server side, and reports the result to the
	 * {@link AuthenticationContext}.
	 */
	private final class ServerHandler extends HandshakeHandler {

		private final AuthenticationContext connection;

		private ServerHandler(SslHandler encryption, Executor computations, AuthenticationContext connection) {
			super(encryption, computations);
			this.connection = connection;
		}

		@Override
		void onEncrypted(ChannelHandlerContext context, SSLSession session) {
			// Use a single computation, because each one has to wait for its turn.
			expectGreeting((client) -> compute(context, () -> {
				Handshake handshake = handshake(SERVER, session.getLocalCertificates()[0]);
				return new Response(handshake.greeting(), handshake.withClient(client));
			}, (response) -> {
				this.expected = (in) -> readProofs(context, in, client.identity(), response.proofs());
				send(context, response.greeting().bytes());
			}));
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
				throw new AuthenticationException("has no shared secret in common with this server");
			}
			if (this.connection.member(client.cluster()) == null) {
				reject(context, OTHER_CLUSTER, "the caller belongs to a different cluster");
				return;
			}
			this.connection.authenticated(client::equals);
			send(context, new byte[] { ACCEPTED }, own);
			context.pipeline().remove(this);
		}

		@Override
		void onFailure(ChannelHandlerContext context, String reason) {
			reject(context, NO_COMMON_SECRET, "the caller " + reason);
		}

		private void reject(ChannelHandlerContext context, byte answer, String reason) {
			this.ended = true;
			this.connection.rejected(reason);
			send(context, new byte[] { answer });
			var _ = context.close();
		}

	}

}
