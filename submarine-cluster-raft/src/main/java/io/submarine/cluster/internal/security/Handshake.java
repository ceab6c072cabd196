package io.submarine.cluster.internal.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Computes one side's messages for the handshake in which both sides prove that they know
 * a shared secret.
 * <p>
 * Each proof covers both greetings and the server certificate that this side sees on the
 * TLS connection, so a proof is valid only for that connection. A man in the middle that
 * terminates TLS must present a different certificate, which makes the proofs of the two
 * sides differ.
 */
final class Handshake {

	static final int PROOF_BYTES = 32;

	/**
	 * The maximum number of secrets that one side may use, which is more than a secret
	 * rotation requires.
	 */
	private static final int MAX_SECRETS = 8;

	private static final byte[] CLIENT = { 'c' };

	private static final byte[] SERVER = { 's' };

	private final List<KeyExchange> exchanges = new ArrayList<>();

	private final Greeting greeting;

	private final byte[] certificate;

	Handshake(Identity self, List<KeyExchange.Secret> secrets, Certificate ofServer) throws GeneralSecurityException {
		for (KeyExchange.Secret secret : secrets) {
			this.exchanges.add(new KeyExchange(secret));
		}
		this.greeting = Greeting.of(self, this.exchanges.stream().map(KeyExchange::share).toList());
		this.certificate = MessageDigest.getInstance("SHA-256").digest(ofServer.getEncoded());
	}

	Greeting greeting() {
		return this.greeting;
	}

	/**
	 * Computes the proofs on the connecting side, given the server's greeting.
	 */
	Proofs withServer(Greeting server) throws GeneralSecurityException {
		List<byte[]> keys = new ArrayList<>();
		for (KeyExchange own : this.exchanges) {
			for (byte[] share : server.shares()) {
				keys.add(own.key(share));
			}
		}
		return proofs(keys, this.greeting, server);
	}

	/**
	 * Computes the proofs on the server side, given the client's greeting. The proofs are
	 * in the same order as those of {@link #withServer}.
	 */
	Proofs withClient(Greeting client) throws GeneralSecurityException {
		List<byte[]> keys = new ArrayList<>();
		for (byte[] share : client.shares()) {
			for (KeyExchange own : this.exchanges) {
				keys.add(own.key(share));
			}
		}
		return proofs(keys, client, this.greeting);
	}

	private Proofs proofs(List<byte[]> keys, Greeting client, Greeting server) throws GeneralSecurityException {
		Proofs proofs = new Proofs(new ArrayList<>(), new ArrayList<>());
		for (byte[] key : keys) {
			proofs.ofClient().add(KeyExchange.hmac(key, CLIENT, this.certificate, client.bytes(), server.bytes()));
			proofs.ofServer().add(KeyExchange.hmac(key, SERVER, this.certificate, client.bytes(), server.bytes()));
		}
		return proofs;
	}

	/**
	 * The proofs of the client and of the server. Each list contains one proof for every
	 * combination of a client secret and a server secret. The two sides compute the same
	 * proof for a combination only if its two secrets are equal.
	 */
	record Proofs(List<byte[]> ofClient, List<byte[]> ofServer) {

	}

	/**
	 * The first message that each side sends. It contains the sender's identity and one
	 * public {@link KeyExchange} share for each of the sender's secrets.
	 * <p>
	 * The wire format consists of four magic bytes that identify the protocol, the role,
	 * the number of shares, the lengths of the cluster name and the sender's name, both
	 * names, and the shares.
	 */
	static final class Greeting {

		static final String OTHER_MODE = "does not use shared secret authentication as this instance does (either it "
				+ "is another program, such as an HTTP client, or it has another submarine.cluster.security.mode)";

		private static final byte[] MAGIC = { 'S', 'm', 'C', 1 };

		private static final int HEAD_BYTES = MAGIC.length + 3 + Short.BYTES;

		private static final int MAX_MEMBER_BYTES = 512;

		private final Identity identity;

		private final byte[] bytes;

		private Greeting(Identity identity, byte[] bytes) {
			this.identity = identity;
			this.bytes = bytes;
		}

		private static Greeting of(Identity identity, List<byte[]> shares) {
			byte[] cluster = identity.cluster().getBytes(StandardCharsets.UTF_8);
			byte[] member = identity.member().getBytes(StandardCharsets.UTF_8);
			if (cluster.length > 255 || member.length > MAX_MEMBER_BYTES) {
				throw new IllegalArgumentException(
						("The identity %s is too long for the shared secret handshake. The cluster name is "
								+ "limited to 255 bytes and the instance name to %s bytes.")
							.formatted(identity, MAX_MEMBER_BYTES));
			}
			ByteBuffer bytes = ByteBuffer
				.allocate(HEAD_BYTES + cluster.length + member.length + shares.size() * KeyExchange.SHARE_BYTES)
				.put(MAGIC)
				.put((byte) (identity.server() ? 1 : 0))
				.put((byte) shares.size())
				.put((byte) cluster.length)
				.putShort((short) member.length)
				.put(cluster)
				.put(member);
			shares.forEach(bytes::put);
			return new Greeting(identity, bytes.array());
		}

		/**
		 * Reads a greeting from the buffer if the greeting has been received completely.
		 * @return the greeting, or {@code null} if more bytes are needed
		 * @throws AuthenticationException as soon as the received bytes cannot be part of
		 * a valid greeting
		 */
		static @Nullable Greeting read(ByteBuf in) throws AuthenticationException {
			int begin = in.readerIndex();
			for (int i = 0; i < Math.min(MAGIC.length, in.readableBytes()); i++) {
				if (in.getByte(begin + i) != MAGIC[i]) {
					throw new AuthenticationException(OTHER_MODE);
				}
			}
			if (in.readableBytes() < HEAD_BYTES) {
				return null;
			}
			int shares = in.getUnsignedByte(begin + MAGIC.length + 1);
			int clusterBytes = in.getUnsignedByte(begin + MAGIC.length + 2);
			int memberBytes = in.getUnsignedShort(begin + MAGIC.length + 3);
			if (shares == 0 || shares > MAX_SECRETS) {
				throw new AuthenticationException(
						"offered an invalid number of shared secrets (the number must be between 1 and %s)"
							.formatted(MAX_SECRETS));
			}
			if (memberBytes > MAX_MEMBER_BYTES) {
				throw new AuthenticationException(
						"sent an instance name that exceeds the limit of %s bytes".formatted(MAX_MEMBER_BYTES));
			}
			int length = HEAD_BYTES + clusterBytes + memberBytes + shares * KeyExchange.SHARE_BYTES;
			if (in.readableBytes() < length) {
				return null;
			}
			byte[] bytes = new byte[length];
			in.readBytes(bytes);
			return new Greeting(new Identity(new String(bytes, HEAD_BYTES, clusterBytes, StandardCharsets.UTF_8),
					new String(bytes, HEAD_BYTES + clusterBytes, memberBytes, StandardCharsets.UTF_8),
					bytes[MAGIC.length] == 1), bytes);
		}

		Identity identity() {
			return this.identity;
		}

		private List<byte[]> shares() {
			List<byte[]> shares = new ArrayList<>();
			for (int left = this.bytes[MAGIC.length + 1]; left > 0; left--) {
				int begin = this.bytes.length - left * KeyExchange.SHARE_BYTES;
				shares.add(Arrays.copyOfRange(this.bytes, begin, begin + KeyExchange.SHARE_BYTES));
			}
			return shares;
		}

		/**
		 * Returns the serialized greeting. The array is not copied and must not be
		 * modified.
		 */
		byte[] bytes() {
			return this.bytes;
		}

	}

}
