package io.submarine.cluster.internal.security;

import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The view of an incoming connection that a {@link ConnectionSecurity} uses while it
 * authenticates the caller. All methods are called on the connection's event loop.
 */
public interface AuthenticationContext {

	/**
	 * Returns this server's address in the given cluster.
	 * @param cluster the name of the cluster that the caller wants to reach
	 * @return the address as {@code host:port}, an empty string while the server is
	 * starting, or {@code null} if this server does not belong to the cluster
	 */
	@Nullable String member(String cluster);

	/**
	 * Reports that the caller has been authenticated.
	 * @param identities a predicate that tests whether the caller may use a given
	 * identity in its greeting
	 */
	void authenticated(Predicate<Identity> identities);

	/**
	 * Reports that authentication has failed and that the connection is being closed.
	 * @param reason a lowercase clause that describes the failure for the log. It must
	 * not contain any text that the caller sent
	 */
	void rejected(String reason);

}
