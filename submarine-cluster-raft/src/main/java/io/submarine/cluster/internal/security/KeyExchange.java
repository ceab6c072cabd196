package io.submarine.cluster.internal.security;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;

import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * One side of a password-authenticated key exchange (PAKE) for one secret and one
 * connection. The exchange follows CPace (draft-irtf-cfrg-cpace), which is X25519 with a
 * generator that is derived from the secret.
 * <p>
 * Both sides obtain the same key only if they use the same secret. An attacker can
 * therefore test only one guess of the secret for each share that the attacker sends, and
 * cannot test further guesses offline.
 * <p>
 * The secret is also mixed directly into each derived key. A flaw in the exchange could
 * thus enable guessing attacks, but could never allow authentication without the secret.
 */
final class KeyExchange {

	static final int SHARE_BYTES = 32;

	private static final String HMAC = "HmacSHA256";

	private static final String CURVE = "X25519";

	/**
	 * The prime of the field over which Curve25519 is defined.
	 */
	private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));

	/**
	 * The coefficient A in the Montgomery form of Curve25519.
	 */
	private static final BigInteger A = BigInteger.valueOf(486_662);

	private static final SecureRandom RANDOM = new SecureRandom();

	private final byte[] secret;

	private final PrivateKey scalar;

	private final byte[] share;

	KeyExchange(Secret secret) throws GeneralSecurityException {
		this.secret = secret.bytes;
		byte[] random = new byte[SHARE_BYTES];
		RANDOM.nextBytes(random);
		this.scalar = KeyFactory.getInstance(CURVE)
			.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, random));
		this.share = multiply(secret.generator);
	}

	/**
	 * Returns the public share that this side sends to the peer. The array is not copied
	 * and must not be modified.
	 */
	byte[] share() {
		return this.share;
	}

	/**
	 * Derives the shared key from the peer's public share.
	 * @throws InvalidKeyException if the share is a point of small order, which would
	 * allow anyone to compute the result of the key agreement
	 */
	byte[] key(byte[] otherShare) throws GeneralSecurityException {
		return hmac(this.secret, multiply(point(coordinate(otherShare))));
	}

	private byte[] multiply(PublicKey point) throws GeneralSecurityException {
		KeyAgreement agreement = KeyAgreement.getInstance(CURVE);
		agreement.init(this.scalar);
		agreement.doPhase(point, true);
		return agreement.generateSecret();
	}

	private static PublicKey point(BigInteger u) throws GeneralSecurityException {
		return KeyFactory.getInstance(CURVE).generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, u));
	}

	/**
	 * Decodes a 32-byte little-endian u-coordinate as specified in RFC 7748.
	 */
	private static BigInteger coordinate(byte[] littleEndian) {
		byte[] reversed = new byte[SHARE_BYTES];
		for (int i = 0; i < SHARE_BYTES; i++) {
			reversed[i] = littleEndian[SHARE_BYTES - 1 - i];
		}
		return new BigInteger(1, reversed).clearBit(255).mod(P);
	}

	/**
	 * Maps a field element to a curve point using Elligator 2 (RFC 9380, section 6.7.1).
	 * Nobody knows the discrete logarithm of the resulting point.
	 */
	static BigInteger mapToCurve(BigInteger u) {
		BigInteger x = A.negate().multiply(u.pow(2).shiftLeft(1).add(BigInteger.ONE).modInverse(P)).mod(P);
		BigInteger ySquared = x.add(A).multiply(x).add(BigInteger.ONE).multiply(x).mod(P);
		boolean onCurve = ySquared.modPow(P.shiftRight(1), P).compareTo(BigInteger.ONE) <= 0;
		return onCurve ? x : x.add(A).negate().mod(P);
	}

	static byte[] hmac(byte[] key, byte[]... parts) throws GeneralSecurityException {
		Mac mac = Mac.getInstance(HMAC);
		mac.init(new SecretKeySpec(key, HMAC));
		for (byte[] part : parts) {
			mac.update(part);
		}
		return mac.doFinal();
	}

	/**
	 * A secret together with the generator that is derived from it. The derivation uses
	 * {@link BigInteger} arithmetic, which does not run in constant time, so handshakes
	 * must obtain their secrets from {@link PreparedSecrets}.
	 */
	static final class Secret {

		private final byte[] bytes;

		private final PublicKey generator;

		Secret(String text) throws GeneralSecurityException {
			this.bytes = text.getBytes(StandardCharsets.UTF_8);
			MessageDigest hash = MessageDigest.getInstance("SHA-256");
			hash.update("submarine-cluster generator".getBytes(StandardCharsets.US_ASCII));
			this.generator = point(mapToCurve(coordinate(hash.digest(this.bytes))));
		}

	}

}
