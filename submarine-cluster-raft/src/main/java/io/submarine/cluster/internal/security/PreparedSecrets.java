package io.submarine.cluster.internal.security;

import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Prepares each shared secret for the {@link KeyExchange} exactly once. The duration of
 * the preparation depends on the secret, so a peer that could trigger it with every
 * connection could measure that duration and use it to test guesses offline. This class
 * is thread-safe.
 */
final class PreparedSecrets {

	private final Supplier<List<String>> secrets;

	private Map<String, KeyExchange.Secret> prepared = Map.of();

	PreparedSecrets(Supplier<List<String>> secrets) {
		this.secrets = secrets;
	}

	/**
	 * Returns the current secrets, and forgets the secrets that have been removed.
	 */
	synchronized List<KeyExchange.Secret> get() throws GeneralSecurityException {
		Map<String, KeyExchange.Secret> current = new LinkedHashMap<>();
		for (String secret : this.secrets.get()) {
			KeyExchange.Secret known = this.prepared.get(secret);
			current.put(secret, (known != null) ? known : new KeyExchange.Secret(secret));
		}
		this.prepared = current;
		return List.copyOf(current.values());
	}

}
