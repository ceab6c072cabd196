package io.submarine.cluster.internal.transport;

import io.submarine.cluster.testing.Certificates;
import org.junit.jupiter.api.Tag;

/** Runs {@link ForeignProtocolTests} with mutual TLS. */
@Tag("server")
class ForeignProtocolWithCertificatesTests extends ForeignProtocolTests {

	private static final Certificates CERTIFICATES = new Certificates();

	private static final TransportSettings SETTINGS = Tls.settings(CERTIFICATES, CERTIFICATES.server());

	@Override
	TransportSettings settings() {
		return SETTINGS;
	}

}
