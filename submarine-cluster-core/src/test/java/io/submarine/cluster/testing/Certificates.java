package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;

/** An authority of a test, and what it issues. */
public final class Certificates {

	private final X509Bundle authority = self((certificate) -> certificate.subject("CN=authority"));

	/** The certificate of a server of this machine. */
	public X509Bundle server() {
		return issue((certificate) -> certificate.addSanIpAddress("127.0.0.1").addSanDnsName("localhost"));
	}

	/** The certificate of a client. */
	public X509Bundle client() {
		return issue((certificate) -> certificate.addSanDnsName("interpreter.example.com"));
	}

	/** Any other certificate of this authority. */
	public X509Bundle issue(UnaryOperator<CertificateBuilder> details) {
		try {
			return details.apply(builder()).buildIssuedBy(this.authority);
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** A certificate that nobody vouches for. */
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

	/** The authority itself. */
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
		// One file, so that nobody reads a certificate with the key of another.
		Files.writeString(folder.resolve("own.pem"), own.getPrivateKeyPEM() + own.getCertificatePEM());
		String bundle = "spring.ssl.bundle.pem.cluster.";
		return new String[] { bundle + "keystore.certificate=file:" + folder.resolve("own.pem"),
				bundle + "keystore.private-key=file:" + folder.resolve("own.pem"),
				bundle + "truststore.certificate=file:" + folder.resolve("authorities.pem"),
				bundle + "reload-on-update=true", "spring.ssl.bundle.watch.file.quiet-period=100ms",
				"submarine.cluster.security.ssl.bundle=cluster" };
	}

}
