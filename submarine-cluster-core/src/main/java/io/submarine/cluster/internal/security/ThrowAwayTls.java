package io.submarine.cluster.internal.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 with a self-signed certificate whose key never leaves this object. It encrypts,
 * but accepts every certificate: a {@link Handshake} has to show that the certificate is
 * that of a member. Thread-safe.
 */
final class ThrowAwayTls {

	private static final int SEQUENCE = 0x30;

	private final SSLContext context;

	ThrowAwayTls() throws GeneralSecurityException {
		KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
		generator.initialize(new ECGenParameterSpec("secp256r1"));
		KeyPair keys = generator.generateKeyPair();
		this.context = SSLContext.getInstance("TLSv1.3");
		this.context.init(new KeyManager[] { new OnlyKey(keys.getPrivate(), certificate(keys)) },
				new TrustManager[] { new AnyCertificate() }, null);
		// No session is resumed, because engines are not told the address of the peer.
		this.context.getServerSessionContext().setSessionCacheSize(1);
		this.context.getClientSessionContext().setSessionCacheSize(1);
	}

	SSLEngine engine(boolean connecting) {
		SSLEngine engine = this.context.createSSLEngine();
		engine.setUseClientMode(connecting);
		engine.setEnabledProtocols(new String[] { "TLSv1.3" });
		return engine;
	}

	/**
	 * Runs a handshake in memory. The first one of a JVM loads hundreds of classes, which
	 * on a busy machine takes longer than a connection may.
	 */
	void warmUp() throws SSLException {
		List<SSLEngine> ends = List.of(engine(true), engine(false));
		ByteBuffer wire = ByteBuffer.allocate(2 * ends.get(0).getSession().getPacketBufferSize());
		ByteBuffer nothing = ByteBuffer.allocate(wire.capacity());
		for (SSLEngine end : ends) {
			end.beginHandshake();
		}
		// The client, the server, the client, the server: each reads, then writes.
		for (int turn = 0; turn < 4; turn++) {
			SSLEngine end = ends.get(turn % 2);
			wire.flip();
			while (wire.hasRemaining() && end.unwrap(wire, nothing).bytesConsumed() > 0) {
				for (Runnable task = end.getDelegatedTask(); task != null; task = end.getDelegatedTask()) {
					task.run();
				}
				if (end.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && wire.hasRemaining()) {
					// Only a record for middleboxes, which the other end does not need.
					end.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(wire.capacity()));
				}
			}
			wire.clear();
			while (end.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
					&& end.wrap(ByteBuffer.allocate(0), wire).bytesProduced() > 0) {
				// Each call writes one record.
			}
		}
	}

	/** The smallest certificate of RFC 5280. The JDK has no public API to make one. */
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

	/** Encodes a value of less than 64 KiB. */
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

	/** Only the server's side shows a certificate. */
	private static final class OnlyKey extends X509ExtendedKeyManager {

		private final PrivateKey key;

		private final X509Certificate certificate;

		private OnlyKey(PrivateKey key, X509Certificate certificate) {
			this.key = key;
			this.certificate = certificate;
		}

		@Override
		public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
			return type.equals(this.key.getAlgorithm()) ? type : null;
		}

		@Override
		public X509Certificate[] getCertificateChain(String alias) {
			return new X509Certificate[] { this.certificate };
		}

		@Override
		public PrivateKey getPrivateKey(String alias) {
			return this.key;
		}

		@Override
		public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
			return null;
		}

		@Override
		public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
			return null;
		}

		@Override
		public String[] getServerAliases(String type, Principal[] issuers) {
			return new String[0];
		}

		@Override
		public String[] getClientAliases(String type, Principal[] issuers) {
			return new String[0];
		}

	}

	/** TLS still checks that the other end has the key of its certificate. */
	private static final class AnyCertificate extends X509ExtendedTrustManager {

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
		}

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
		}

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type) {
		}

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
		}

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {
		}

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type) {
		}

		@Override
		public X509Certificate[] getAcceptedIssuers() {
			return new X509Certificate[0];
		}

	}

}
