package io.submarine.cluster.internal.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The greetings of both ends of a connection, and the proofs that can be computed from
 * them with a secret. A proof is valid for this connection, one end and these names only.
 *
 * @param client the greeting of the end that connected
 * @param server the greeting of the server
 */
record Handshake(Greeting client, Greeting server) {

	static final int PROOF_BYTES = 32;

	private static final String ALGORITHM = "HmacSHA256";

	/**
	 * Loads the JDK's cryptography. Otherwise the first handshake would do so on an event
	 * loop, within its time limit.
	 */
	static void prepare() {
		Greeting greeting = Greeting.of(new Identity("", "", false));
		new Handshake(greeting, greeting).clientProof(ALGORITHM);
	}

	byte[] clientProof(String secret) {
		return proof(secret, (byte) 'c');
	}

	byte[] serverProof(String secret) {
		return proof(secret, (byte) 's');
	}

	private byte[] proof(String secret, byte end) {
		try {
			Mac mac = Mac.getInstance(ALGORITHM);
			mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
			mac.update(end);
			mac.update(this.client.bytes());
			return mac.doFinal(this.server.bytes());
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("every JDK has " + ALGORITHM, ex);
		}
	}

	/**
	 * The first message of each end: its identity, and a random number that makes each
	 * connection different from all others. Format: four bytes that identify the
	 * protocol, the role, 32 random bytes, the lengths of both names, the names.
	 */
	static final class Greeting {

		private static final byte[] MAGIC = { 'S', 'm', 'C', 1 };

		private static final int NONCE_BYTES = 32;

		private static final int HEAD_BYTES = MAGIC.length + 1 + NONCE_BYTES + 1 + Short.BYTES;

		private static final int MAX_MEMBER_BYTES = 512;

		private static final SecureRandom RANDOM = new SecureRandom();

		private final Identity identity;

		private final byte[] bytes;

		private Greeting(Identity identity, byte[] bytes) {
			this.identity = identity;
			this.bytes = bytes;
		}

		static Greeting of(Identity identity) {
			byte[] cluster = identity.cluster().getBytes(StandardCharsets.UTF_8);
			byte[] member = identity.member().getBytes(StandardCharsets.UTF_8);
			if (cluster.length > 255 || member.length > MAX_MEMBER_BYTES) {
				throw new IllegalArgumentException("a name is too long: %s".formatted(identity));
			}
			byte[] nonce = new byte[NONCE_BYTES];
			RANDOM.nextBytes(nonce);
			return new Greeting(identity,
					ByteBuffer.allocate(HEAD_BYTES + cluster.length + member.length)
						.put(MAGIC)
						.put((byte) (identity.server() ? 1 : 0))
						.put(nonce)
						.put((byte) cluster.length)
						.putShort((short) member.length)
						.put(cluster)
						.put(member)
						.array());
		}

		/**
		 * Reads a greeting.
		 * @return none until all bytes are there
		 * @throws AuthenticationException as soon as the bytes cannot be a greeting
		 */
		static @Nullable Greeting read(ByteBuf in) throws AuthenticationException {
			int begin = in.readerIndex();
			for (int i = 0; i < Math.min(MAGIC.length, in.readableBytes()); i++) {
				if (in.getByte(begin + i) != MAGIC[i]) {
					throw new AuthenticationException(
							"does not use a shared secret as this process does; their security modes must be the same");
				}
			}
			if (in.readableBytes() < HEAD_BYTES) {
				return null;
			}
			int clusterBytes = in.getUnsignedByte(begin + HEAD_BYTES - Short.BYTES - 1);
			int memberBytes = in.getUnsignedShort(begin + HEAD_BYTES - Short.BYTES);
			if (memberBytes > MAX_MEMBER_BYTES) {
				throw new AuthenticationException("sends a name that is too long");
			}
			if (in.readableBytes() < HEAD_BYTES + clusterBytes + memberBytes) {
				return null;
			}
			byte[] bytes = new byte[HEAD_BYTES + clusterBytes + memberBytes];
			in.readBytes(bytes);
			return new Greeting(new Identity(new String(bytes, HEAD_BYTES, clusterBytes, StandardCharsets.UTF_8),
					new String(bytes, HEAD_BYTES + clusterBytes, memberBytes, StandardCharsets.UTF_8),
					bytes[MAGIC.length] == 1), bytes);
		}

		Identity identity() {
			return this.identity;
		}

		/** The message itself, not to be changed. */
		byte[] bytes() {
			return this.bytes;
		}

	}

}
