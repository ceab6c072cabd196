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
 * One end's part in the proof of a shared secret. A proof covers both greetings and the
 * certificate that this end sees the server use. So it is valid for one TLS connection
 * only: a relay that ends TLS has to show a certificate of its own.
 */
final class Handshake {

	static final int PROOF_BYTES = 32;

	/** More than a change of the secret needs. */
	private static final int MAX_SECRETS = 8;

	private static final byte[] CLIENT = { 'c' };

	private static final byte[] SERVER = { 's' };

	private final List<KeyExchange> exchanges = new ArrayList<>();

	private final Greeting greeting;

	private final byte[] certificate;

	Handshake(Identity self, List<String> secrets, Certificate ofServer) throws GeneralSecurityException {
		for (String secret : secrets) {
			this.exchanges.add(new KeyExchange(secret));
		}
		this.greeting = Greeting.of(self, this.exchanges.stream().map(KeyExchange::share).toList());
		this.certificate = MessageDigest.getInstance("SHA-256").digest(ofServer.getEncoded());
	}

	Greeting greeting() {
		return this.greeting;
	}

	/** The proofs, as the end that connected computes them. */
	Proofs withServer(Greeting server) throws GeneralSecurityException {
		List<byte[]> keys = new ArrayList<>();
		for (KeyExchange own : this.exchanges) {
			for (byte[] share : server.shares()) {
				keys.add(own.key(share));
			}
		}
		return proofs(keys, this.greeting, server);
	}

	/** The proofs in the same order, as the server computes them. */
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
	 * Each list has a proof for each pair of a client's and a server's secret. Both ends
	 * compute the same proofs only for a pair of equal secrets.
	 */
	record Proofs(List<byte[]> ofClient, List<byte[]> ofServer) {

	}

	/**
	 * The first message of each end: its identity, and a share of a {@link KeyExchange}
	 * for each of its secrets. Format: four bytes that identify the protocol, the role,
	 * the number of shares, the lengths of both names, the names, the shares.
	 */
	static final class Greeting {

		static final String OTHER_MODE = "does not use a shared secret as this process does; their security modes must be the same";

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
				throw new IllegalArgumentException("a name is too long: %s".formatted(identity));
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
		 * Reads a greeting.
		 * @return {@code null} until all bytes are there
		 * @throws AuthenticationException as soon as the bytes cannot be a greeting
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
				throw new AuthenticationException("does not have 1 to %s secrets".formatted(MAX_SECRETS));
			}
			if (memberBytes > MAX_MEMBER_BYTES) {
				throw new AuthenticationException("sends a name that is too long");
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

		/** The message itself, not to be changed. */
		byte[] bytes() {
			return this.bytes;
		}

	}

}
