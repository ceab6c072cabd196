package io.submarine.cluster.internal.transport.guard;

import io.grpc.Metadata;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.Identity;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC headers that identify the caller and the intended destination of each call.
 */
public final class CallMetadata {

	/**
	 * The header that contains the name of the cluster that the caller wants to reach.
	 */
	static final Metadata.Key<String> CLUSTER = key("submarine-cluster");

	/**
	 * The header that identifies the caller. It contains the name of a client or the
	 * {@code host:port} address of a server. Its name must differ from the one that
	 * {@code EarlierRelease} recognizes.
	 */
	static final Metadata.Key<String> MEMBER = key("submarine-caller");

	/**
	 * The header that contains the caller's role. Servers send {@link #PEER}, and clients
	 * omit the header.
	 */
	static final Metadata.Key<String> ROLE = key("submarine-role");

	/**
	 * The header that contains the server address that the caller used to connect, before
	 * name resolution.
	 */
	static final Metadata.Key<String> DESTINATION = key("submarine-destination");

	/**
	 * The trailer that a server adds when it rejects a call that is addressed to a
	 * different server. It contains the address of the server that actually received the
	 * call.
	 */
	static final Metadata.Key<String> REACHED = key("submarine-reached");

	/**
	 * The header that contains the name of the caller's environment. It is omitted if no
	 * environment is configured.
	 */
	static final Metadata.Key<String> ENVIRONMENT = key("submarine-environment");

	/**
	 * The role of a server. Only callers with this role may call the Raft methods.
	 */
	static final String PEER = "peer";

	private CallMetadata() {
	}

	/**
	 * Creates the headers that identify the caller of a call.
	 * @param caller the identity of this instance
	 * @return new headers, to be used for a single call
	 */
	public static Metadata of(Identity caller) {
		Metadata metadata = new Metadata();
		metadata.put(CLUSTER, caller.cluster());
		metadata.put(MEMBER, caller.member());
		if (caller.server()) {
			metadata.put(ROLE, PEER);
		}
		return metadata;
	}

	/**
	 * Creates the headers for a call that is addressed to a specific server. Any other
	 * server of the cluster rejects the call.
	 * @param caller the identity of this instance
	 * @param destination the address of the intended server
	 * @param environment the name of the caller's environment, or {@code null} if none is
	 * configured
	 * @return new headers, to be used for a single call
	 */
	public static Metadata of(Identity caller, ServerAddress destination, @Nullable String environment) {
		Metadata metadata = of(caller);
		metadata.put(DESTINATION, destination.toString());
		if (environment != null) {
			metadata.put(ENVIRONMENT, environment);
		}
		return metadata;
	}

	/**
	 * Returns the address of the server that rejected a call because the call was
	 * addressed to a different server.
	 * @param trailers the trailers of the closed call
	 * @return the address of the rejecting server, or {@code null} if the call was closed
	 * for another reason
	 */
	public static @Nullable String reached(Metadata trailers) {
		return trailers.get(REACHED);
	}

	/**
	 * Returns the identity that the caller claims in the headers, without verifying it.
	 * Returns {@code null} if a required header is missing.
	 */
	static @Nullable Identity caller(Metadata metadata) {
		String cluster = metadata.get(CLUSTER);
		String member = metadata.get(MEMBER);
		return (cluster != null && member != null) ? new Identity(cluster, member, PEER.equals(metadata.get(ROLE)))
				: null;
	}

	private static Metadata.Key<String> key(String name) {
		return Metadata.Key.of(name, new HeaderText());
	}

}
