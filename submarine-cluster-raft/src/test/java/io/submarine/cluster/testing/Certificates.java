package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;

/** A certificate authority that issues certificates for tests. */
public final class Certificates {

	private final X509Bundle authority = self((certificate) -> certificate.subject("CN=authority"));

	/** Issues a server certificate for localhost. */
	public X509Bundle server() {
		return issue((certificate) -> certificate.addSanIpAddress("127.0.0.1").addSanDnsName("localhost"));
	}

	/** Issues a client certificate. */
	public X509Bundle client() {
		return issue((certificate) -> certificate.addSanDnsName("interpreter.example.com"));
	}

	/** Issues a certificate with the given details. */
	public X509Bundle issue(UnaryOperator<CertificateBuilder> details) {
		try {
			return details.apply(builder()).buildIssuedBy(this.authority);
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Creates a self-signed certificate. */
	public static X509Bundle self(UnaryOperator<CertificateBuilder> details) {
		try {
			return details.apply(builder()).setIsCertificateAuthority(true).buildSelfSigned();
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static CertificateBuilder builder() {
		return new CertificateBuilder().ecp256()
			.subject("CN=member")
			.notBefore(Instant.now().minus(Duration.ofDays(2)))
			.notAfter(Instant.now().plus(Duration.ofDays(2)));
	}

	/** Returns the certificate and key of the certificate authority. */
	public X509Bundle authority() {
		return this.authority;
	}

	/**
	 * Writes a certificate with its key, and whom to trust, and names the files.
	 * @return properties of an SSL bundle 'cluster' that is read again when they change
	 */
	public static String[] write(Path folder, X509Bundle own, Certificates... trusted) throws IOException {
		Files.createDirectories(folder);
		StringBuilder authorities = new StringBuilder();
		for (Certificates one : trusted) {
			authorities.append(one.authority.getCertificatePEM());
		}
		Files.writeString(folder.resolve("authorities.pem"), authorities);
		// Write both to one file, so that a reload cannot combine a certificate with the
		// wrong key.
		Files.writeString(folder.resolve("own.pem"), own.getPrivateKeyPEM() + own.getCertificatePEM());
		String bundle = "spring.ssl.bundle.pem.cluster.";
		return new String[] { bundle + "keystore.certificate=file:" + folder.resolve("own.pem"),
				bundle + "keystore.private-key=file:" + folder.resolve("own.pem"),
				bundle + "truststore.certificate=file:" + folder.resolve("authorities.pem"),
				bundle + "reload-on-update=true", "spring.ssl.bundle.watch.file.quiet-period=100ms",
				"submarine.cluster.security.ssl.bundle=cluster" };
	}

}
