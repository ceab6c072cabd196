package io.submarine.cluster.internal.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

/**
 * Provides TLS 1.3 with an ephemeral self-signed certificate whose private key never
 * leaves this object. This class is thread-safe.
 * <p>
 * The resulting connections are encrypted but not authenticated, because every
 * certificate is accepted. A subsequent {@link Handshake} must prove that the certificate
 * belongs to a peer that knows the shared secret.
 */
final class EphemeralTls {

	private static final int SEQUENCE = 0x30;

	private final SSLContext context;

	EphemeralTls() throws GeneralSecurityException {
		KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
		generator.initialize(new ECGenParameterSpec("secp256r1"));
		KeyPair keys = generator.generateKeyPair();
		// The key store exists only in memory. Unlike PKCS12, JKS does not spend CPU time
		// on deriving a key from the password.
		char[] noPassword = {};
		KeyStore store = KeyStore.Builder.newInstance("JKS", null, new KeyStore.PasswordProtection(noPassword))
			.getKeyStore();
		store.setKeyEntry("ephemeral", keys.getPrivate(), noPassword, new X509Certificate[] { certificate(keys) });
		KeyManagerFactory keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
		keyManagers.init(store, noPassword);
		this.context = SSLContext.getInstance("TLSv1.3");
		// TLS still verifies that the peer holds the private key of its certificate.
		this.context.init(keyManagers.getKeyManagers(), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
		// Minimize the session caches. Sessions are never resumed, because the engines
		// are created without the peer's address.
		this.context.getServerSessionContext().setSessionCacheSize(1);
		this.context.getClientSessionContext().setSessionCacheSize(1);
	}

	SSLEngine engine(boolean connecting) {
		SSLEngine engine = this.context.createSSLEngine();
		engine.setUseClientMode(connecting);
		SSLParameters parameters = engine.getSSLParameters();
		parameters.setProtocols(new String[] { "TLSv1.3" });
		// The unauthenticated peer chooses the group, and the other groups cost up to a
		// hundred times as much CPU time.
		parameters.setNamedGroups(new String[] { "x25519", "secp256r1" });
		engine.setSSLParameters(parameters);
		return engine;
	}

	/**
	 * Performs a TLS handshake in memory to load the required classes. The first
	 * handshake in a JVM loads hundreds of classes, which on a busy machine can take
	 * longer than the handshake timeout of a real connection.
	 */
	void warmUp() throws SSLException {
		List<SSLEngine> ends = List.of(engine(true), engine(false));
		ByteBuffer wire = ByteBuffer.allocate(2 * ends.get(0).getSession().getPacketBufferSize());
		ByteBuffer nothing = ByteBuffer.allocate(wire.capacity());
		for (SSLEngine end : ends) {
			end.beginHandshake();
		}
		// The client and the server take two turns each, starting with the client. In
		// each turn, one side reads the pending records and then writes its own.
		for (int turn = 0; turn < 4; turn++) {
			SSLEngine end = ends.get(turn % 2);
			wire.flip();
			while (wire.hasRemaining() && end.unwrap(wire, nothing).bytesConsumed() > 0) {
				for (Runnable task = end.getDelegatedTask(); task != null; task = end.getDelegatedTask()) {
					task.run();
				}
				if (end.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && wire.hasRemaining()) {
					// Discard the output. It is only a middlebox compatibility record,
					// which the other side does not need.
					end.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(wire.capacity()));
				}
			}
			wire.clear();
			while (end.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
					&& end.wrap(ByteBuffer.allocate(0), wire).bytesProduced() > 0) {
				// Each call of wrap() writes one TLS record.
			}
		}
	}

	/**
	 * Creates a minimal self-signed X.509 certificate as specified in RFC 5280. The
	 * certificate is encoded manually because the JDK has no public API for creating
	 * certificates.
	 */
	private static X509Certificate certificate(KeyPair keys) throws GeneralSecurityException {
		byte[] serialNumber = der(0x02, new byte[] { 1 });
		byte[] ecdsaWithSha256 = der(SEQUENCE, der(0x06, HexFormat.of().parseHex("2a8648ce3d040302")));
		byte[] commonName = der(0x06, HexFormat.of().parseHex("550403"));
		byte[] name = der(SEQUENCE, der(0x31, der(SEQUENCE, commonName, der(0x0c, ascii("submarine-cluster")))));
		byte[] always = der(SEQUENCE, der(0x17, ascii("700101000000Z")), der(0x18, ascii("99991231235959Z")));
		byte[] content = der(SEQUENCE, serialNumber, ecdsaWithSha256, name, always, name,
				keys.getPublic().getEncoded());
		Signature signature = Signature.getInstance("SHA256withECDSA");
		signature.initSign(keys.getPrivate());
		signature.update(content);
		byte[] signed = der(SEQUENCE, content, ecdsaWithSha256, der(0x03, new byte[] { 0 }, signature.sign()));
		return (X509Certificate) CertificateFactory.getInstance("X.509")
			.generateCertificate(new ByteArrayInputStream(signed));
	}

	/**
	 * Returns the DER encoding of a value with the given tag. The concatenated parts must
	 * be smaller than 64 KiB.
	 */
	private static byte[] der(int tag, byte[]... parts) {
		ByteArrayOutputStream content = new ByteArrayOutputStream();
		for (byte[] part : parts) {
			content.writeBytes(part);
		}
		int length = content.size();
		ByteArrayOutputStream value = new ByteArrayOutputStream();
		value.write(tag);
		if (length > 0xff) {
			value.write(0x82);
			value.write(length >> 8);
		}
		else if (length > 0x7f) {
			value.write(0x81);
		}
		value.write(length);
		value.writeBytes(content.toByteArray());
		return value.toByteArray();
	}

	private static byte[] ascii(String text) {
		return text.getBytes(StandardCharsets.US_ASCII);
	}

}
