package io.submarine.cluster.internal.transport.guard;

import io.grpc.Metadata;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.Identity;
import org.jspecify.annotations.Nullable;

/** The headers in which each call names its caller. */
public final class CallMetadata {

	/** The cluster that the caller wants to reach. */
	static final Metadata.Key<String> CLUSTER = key("submarine-cluster");

	/** A client's name, or a server's {@code host:port}. */
	static final Metadata.Key<String> MEMBER = key("submarine-member");

	/** {@link #PEER} for servers, absent for clients. */
	static final Metadata.Key<String> ROLE = key("submarine-role");

	/** The address that the caller has connected to, as it knows the server. */
	static final Metadata.Key<String> DESTINATION = key("submarine-destination");

	/** In the answer to a call that was meant for another server: the one that got it. */
	static final Metadata.Key<String> REACHED = key("submarine-reached");

	/** The name of the caller's environment; absent if it has none. */
	static final Metadata.Key<String> ENVIRONMENT = key("submarine-environment");

	/** The role that may call Raft's methods. */
	static final String PEER = "peer";

	private CallMetadata() {
	}

	/**
	 * Creates the headers of a call.
	 * @param caller the identity of this process
	 * @return headers for one call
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
	 * Creates the headers of a call that no other server of the cluster may take.
	 * @param caller the identity of this process
	 * @param destination the server that the call is meant for
	 * @param environment the name of the caller's environment, if it has one
	 * @return headers for one call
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
	 * Returns the server that has refused a call because it was meant for another one.
	 * @param trailers the trailers of the call
	 * @return its address; {@code null} if the call ended for another reason
	 */
	public static @Nullable String reached(Metadata trailers) {
		return trailers.get(REACHED);
	}

	/** The caller's identity as it claims; {@code null} if a header is missing. */
	static @Nullable Identity caller(Metadata metadata) {
		String cluster = metadata.get(CLUSTER);
		String member = metadata.get(MEMBER);
		return (cluster != null && member != null) ? new Identity(cluster, member, PEER.equals(metadata.get(ROLE)))
				: null;
	}

	private static Metadata.Key<String> key(String name) {
		return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
	}

}
