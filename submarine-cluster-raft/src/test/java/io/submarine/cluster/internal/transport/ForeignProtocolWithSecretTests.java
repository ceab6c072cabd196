package io.submarine.cluster.internal.transport;

import org.junit.jupiter.api.Tag;

/** Runs {@link ForeignProtocolTests} with a shared secret. */
@Tag("server")
class ForeignProtocolWithSecretTests extends ForeignProtocolTests {

	@Override
	TransportSettings settings() {
		return Secrets.settings("a secret of the cluster");
	}

}
