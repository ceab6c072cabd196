package io.submarine.cluster.internal.transport;

import io.submarine.cluster.testing.Certificates;

/** The same with mutual TLS. */
class ForeignProtocolWithCertificatesTests extends ForeignProtocolTests {

	private static final Certificates CERTIFICATES = new Certificates();

	private static final TransportSettings SETTINGS = Tls.settings(CERTIFICATES, CERTIFICATES.server());

	@Override
	TransportSettings settings() {
		return SETTINGS;
	}

}
