package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.Handshake.Greeting;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Both ends prove that they know the same secret, with keyed hashes over random numbers
 * of both. The secret is never sent, and a recorded proof is useless on another
 * connection. The messages that follow are neither encrypted nor protected from changes.
 * <p>
 * The handshake:
 * <ol>
 * <li>The client sends a {@link Greeting}, and the server answers with its own.</li>
 * <li>The client sends a proof for each secret that it knows.</li>
 * <li>The server accepts if one of them is right, and sends its proof for the same
 * secret. Otherwise it sends the reason only. So a client without a secret receives
 * nothing that it could test guesses with.</li>
 * </ol>
 * To change the secret without losing a connection, add the new one everywhere, then
 * remove the old one everywhere.
 */
public final class SharedSecret implements ConnectionSecurity {

	private static final Logger log = LoggerFactory.getLogger(SharedSecret.class);

	/** More than a change of the secret needs. */
	private static final int MAX_SECRETS = 8;

	/** First byte of the server's answer. The server's proof follows. */
	private static final byte ACCEPTED = 0;

	private static final byte NO_COMMON_SECRET = 1;

	private static final byte OTHER_CLUSTER = 2;

	private final RateLimitedLog failures = new RateLimitedLog(log);

	private final Supplier<List<String>> secrets;

	/**
	 * Creates it.
	 * @param secrets called for each new connection, on its event loop; returns 1 to 8
	 * secrets
	 */
	public SharedSecret(Supplier<List<String>> secrets) {
		this.secrets = secrets;
		Handshake.prepare();
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		channel.pipeline().addFirst(new ServerHandler(connection), new DelayedWrites());
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		channel.pipeline().addFirst(new ClientHandler(Greeting.of(self), server));
	}

	@Override
	public String toString() {
		return "shared secret";
	}

	/** Receives the greeting and then the proof of the other end. */
	private abstract static class HandshakeHandler extends ByteToMessageDecoder {

		/** Set by the greeting of the other end. */
		private @Nullable Handshake handshake;

		/** Whether the handshake is over. Further bytes are dropped. */
		boolean ended;

		@Override
		protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
			Handshake present = this.handshake;
			try {
				if (this.ended) {
					in.skipBytes(in.readableBytes());
				}
				else if (present != null) {
					onProof(context, in, present);
				}
				else {
					Greeting greeting = Greeting.read(in);
					this.handshake = (greeting != null) ? onGreeting(context, greeting) : null;
				}
			}
			catch (AuthenticationException ex) {
				onFailure(context, String.valueOf(ex.getMessage()));
			}
		}

		abstract Handshake onGreeting(ChannelHandlerContext context, Greeting other) throws AuthenticationException;

		/** Reads nothing until the whole proof is there. */
		abstract void onProof(ChannelHandlerContext context, ByteBuf in, Handshake handshake)
				throws AuthenticationException;

		/** The reason follows a subject: the other end. */
		abstract void onFailure(ChannelHandlerContext context, String reason);

	}

	/**
	 * The side that connects. The handlers behind it learn that there is a connection
	 * only when the server has proven that it knows the secret, so nothing is sent or
	 * decoded before.
	 */
	private final class ClientHandler extends HandshakeHandler {

		private final Greeting greeting;

		private final ServerAddress server;

		private ClientHandler(Greeting greeting, ServerAddress server) {
			this.greeting = greeting;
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
			var unused = context.writeAndFlush(Unpooled.wrappedBuffer(this.greeting.bytes()));
		}

		@Override
		Handshake onGreeting(ChannelHandlerContext context, Greeting other) throws AuthenticationException {
			Identity self = this.greeting.identity();
			Identity found = other.identity();
			// Raft identifies servers by their addresses.
			boolean expected = !self.server() || found.member().isEmpty()
					|| found.member().equals(this.server.toString());
			if (!found.server() || !found.cluster().equals(self.cluster()) || !expected) {
				throw new AuthenticationException("is another server");
			}
			Handshake handshake = new Handshake(this.greeting, other);
			List<String> known = SharedSecret.this.secrets.get();
			ByteBuf proofs = context.alloc().buffer(1 + known.size() * Handshake.PROOF_BYTES);
			proofs.writeByte(known.size());
			known.forEach((secret) -> proofs.writeBytes(handshake.clientProof(secret)));
			var unused = context.writeAndFlush(proofs);
			return handshake;
		}

		@Override
		void onProof(ChannelHandlerContext context, ByteBuf in, Handshake handshake) throws AuthenticationException {
			byte answer = in.getByte(in.readerIndex());
			if (answer == OTHER_CLUSTER) {
				throw new AuthenticationException(
						"serves no cluster '%s'".formatted(this.greeting.identity().cluster()));
			}
			if (answer != ACCEPTED) {
				throw new AuthenticationException("has no secret in common with this process");
			}
			if (in.readableBytes() < 1 + Handshake.PROOF_BYTES) {
				return;
			}
			byte[] proof = new byte[Handshake.PROOF_BYTES];
			in.skipBytes(1).readBytes(proof);
			if (SharedSecret.this.secrets.get()
				.stream()
				.noneMatch((secret) -> MessageDigest.isEqual(handshake.serverProof(secret), proof))) {
				throw new AuthenticationException("could not prove that it knows the secret");
			}
			this.ended = true;
			context.fireChannelActive();
			context.pipeline().remove(this);
		}

		@Override
		void onFailure(ChannelHandlerContext context, String reason) {
			SharedSecret.this.failures.warn("Not connected to cluster %s: %s %s"
				.formatted(this.greeting.identity().cluster(), this.server, reason));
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

		private boolean otherCluster;

		private ServerHandler(AuthenticationContext connection) {
			this.connection = connection;
		}

		@Override
		Handshake onGreeting(ChannelHandlerContext context, Greeting other) {
			String cluster = other.identity().cluster();
			String member = this.connection.member(cluster);
			this.otherCluster = member == null;
			Greeting own = Greeting.of(new Identity(cluster, (member != null) ? member : "", true));
			var unused = context.writeAndFlush(Unpooled.wrappedBuffer(own.bytes()));
			return new Handshake(other, own);
		}

		@Override
		void onProof(ChannelHandlerContext context, ByteBuf in, Handshake handshake) throws AuthenticationException {
			int count = in.getUnsignedByte(in.readerIndex());
			if (count > MAX_SECRETS) {
				throw new AuthenticationException("sends too many proofs");
			}
			if (in.readableBytes() < 1 + count * Handshake.PROOF_BYTES) {
				return;
			}
			byte[] proofs = new byte[count * Handshake.PROOF_BYTES];
			in.skipBytes(1).readBytes(proofs);
			String common = commonSecret(handshake, proofs);
			if (common == null) {
				throw new AuthenticationException("has no secret in common with this server");
			}
			if (this.otherCluster) {
				reject(context, OTHER_CLUSTER, "it tried to connect to another cluster");
				return;
			}
			this.connection.authenticated(handshake.client().identity()::equals);
			var unused = context.write(Unpooled.wrappedBuffer(new byte[] { ACCEPTED }, handshake.serverProof(common)));
			context.pipeline().remove(DelayedWrites.class);
			context.pipeline().remove(this);
		}

		/** Takes the same time whether a proof is right or wrong. */
		private @Nullable String commonSecret(Handshake handshake, byte[] proofs) {
			String common = null;
			for (String secret : SharedSecret.this.secrets.get()) {
				byte[] expected = handshake.clientProof(secret);
				for (int i = 0; i < proofs.length; i += Handshake.PROOF_BYTES) {
					if (MessageDigest.isEqual(expected, Arrays.copyOfRange(proofs, i, i + Handshake.PROOF_BYTES))) {
						common = secret;
					}
				}
			}
			return common;
		}

		@Override
		void onFailure(ChannelHandlerContext context, String reason) {
			reject(context, NO_COMMON_SECRET, "it " + reason);
		}

		private void reject(ChannelHandlerContext context, byte answer, String reason) {
			this.ended = true;
			this.connection.rejected(reason);
			// Closes from here: the handlers behind would wait for an answer.
			var unused = context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] { answer })).addListener((sent) -> {
				var ignored = context.close();
			});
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
