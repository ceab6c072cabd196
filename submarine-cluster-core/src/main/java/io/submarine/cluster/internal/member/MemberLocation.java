package io.submarine.cluster.internal.member;

import java.net.URI;
import java.time.Instant;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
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

	private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|\\[?[0:]+:1]?");

	/**
	 * Returns the host and HTTP port that identify the member, or {@code null} if the
	 * member has no web server. If the web server listens on a loopback address, the
	 * member's host is used instead. Behind a sidecar proxy, for example, the instances
	 * on all machines listen on the same loopback address.
	 */
	public static @Nullable String httpAddressOf(ClusterMember member) {
		URI uri = member.uri();
		if (uri == null) {
			return null;
		}
		if (!isLoopback(uri.getHost()) || isLoopback(member.host()) || uri.getPort() < 0) {
			return uri.getAuthority();
		}
		return (member.host().contains(":") ? "[" + member.host() + "]" : member.host()) + ":" + uri.getPort();
	}

	/**
	 * Returns the location that a member's entry describes.
	 * @param record the value of the entry, or an empty value if it is unknown
	 */
	public static MemberLocation of(String key, ByteString record) {
		return record.isEmpty() ? UNKNOWN
				: of(MemberTable.Known.of("", key, record, 0, Instant.EPOCH, ClusterMember.State.UP));
	}

	static MemberLocation of(MemberTable.Known known) {
		return new MemberLocation(httpAddressOf(known.member()), MemberRecord.hostName(known.record()));
	}

	/**
	 * Returns whether a host is a literal loopback address or {@code localhost}.
	 */
	public static boolean isLoopback(@Nullable String host) {
		return host != null && LOOPBACK.matcher(host).matches();
	}

}
