package io.submarine.cluster.internal.member;

import java.net.URI;

import io.submarine.cluster.ClusterMember;
import org.jspecify.annotations.Nullable;

/**
 * The names by which an operator knows an instance.
 *
 * @param httpAddress the host and port of the instance's web server, if it has one
 * @param hostName the name of the machine, container or pod
 */
public record MemberLocation(@Nullable String httpAddress, @Nullable String hostName) {

	/**
	 * The location of an instance that is not registered.
	 */
	public static final MemberLocation UNKNOWN = new MemberLocation(null, null);

	public static @Nullable String httpAddressOf(ClusterMember member) {
		URI uri = member.uri();
		return (uri != null) ? uri.getAuthority() : null;
	}

}
