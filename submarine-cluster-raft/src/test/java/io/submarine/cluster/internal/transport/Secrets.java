package io.submarine.cluster.internal.transport;

import java.util.List;

import io.submarine.cluster.internal.security.SharedSecret;

/** Settings with a shared secret. */
final class Secrets {

	private Secrets() {
	}

	static TransportSettings settings(String... secrets) {
		return Loopback.settings(new SharedSecret(() -> List.of(secrets)));
	}

}
