package io.submarine.cluster.internal.transport;

/** The same with a shared secret. */
class ForeignProtocolWithSecretTests extends ForeignProtocolTests {

	@Override
	TransportSettings settings() {
		return Secrets.settings("a secret of the cluster");
	}

}
