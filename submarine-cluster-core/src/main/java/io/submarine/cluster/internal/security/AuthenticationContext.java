package io.submarine.cluster.internal.security;

import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * An accepted connection while its caller is authenticated. Called on the connection's
 * event loop.
 */
public interface AuthenticationContext {

	/**
	 * Returns the address of this server in a cluster.
	 * @param cluster the cluster that the caller wants to reach
	 * @return {@code host:port}, empty while the server starts; {@code null} if this
	 * server does not belong to the cluster
	 */
	@Nullable String member(String cluster);

	/**
	 * Reports that the caller is authenticated.
	 * @param identities accepts the identities that the caller may use in its calls
	 */
	void authenticated(Predicate<Identity> identities);

	/**
	 * Reports that authentication failed. The connection is being closed.
	 * @param reason the reason, without any text that the caller sent
	 */
	void rejected(String reason);

}
