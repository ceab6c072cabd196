package io.submarine.cluster.internal.security;

import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.Key;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Excludes expensive key exchange groups from TLS handshakes. The unauthenticated peer
 * chooses the group, and the largest groups cost up to a hundred times as much CPU time
 * as X25519.
 * <p>
 * Java 17 can restrict the groups of a single engine only through algorithm constraints.
 * Excluding a curve in this way also excludes signatures on that curve, so the curves
 * that certificates use must remain available.
 */
record ExcludedGroups(Pattern names) implements AlgorithmConstraints {

	/**
	 * Leaves X25519, and the curve P-256 of the ephemeral certificate.
	 */
	static final ExcludedGroups WITH_SECRET = new ExcludedGroups(Pattern.compile("ffdhe\\d+|x448|secp384r1|secp521r1"));

	/**
	 * Leaves X25519, and all curves that the user's certificates may use.
	 */
	static final ExcludedGroups WITH_CERTIFICATES = new ExcludedGroups(Pattern.compile("ffdhe\\d+|x448"));

	@Override
	public boolean permits(Set<CryptoPrimitive> primitives, String algorithm, AlgorithmParameters parameters) {
		return !this.names.matcher(algorithm).matches();
	}

	@Override
	public boolean permits(Set<CryptoPrimitive> primitives, Key key) {
		return true;
	}

	@Override
	public boolean permits(Set<CryptoPrimitive> primitives, String algorithm, Key key, AlgorithmParameters parameters) {
		return true;
	}

}
