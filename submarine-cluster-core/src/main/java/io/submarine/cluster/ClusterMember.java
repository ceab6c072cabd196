package io.submarine.cluster;

import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * A process that has registered itself in its cluster, as it was at one moment.
 *
 * @param id the unique id within its kind: the address of a server, the
 * {@code submarine.cluster.member.id} or generated name of a client
 * @param kind the kind of member
 * @param cluster the name of the cluster
 * @param host the host of the member; of a server, that of its cluster port; empty if it
 * registered none
 * @param port the port of the member; of a server, its cluster port; 0 if it registered
 * none
 * @param uri the address of its web server, as in {@code https://10.0.0.9:8443/notes}:
 * with the context path, without a slash at the end; empty without a web server
 * @param state whether its heartbeats arrive
 * @param incarnation identifies this registration: each new one of the same member has a
 * larger number
 * @param startedAt when the process was started, by its own clock
 * @param attributes the further attributes that it registered
 */
public record ClusterMember(String id, Kind kind, String cluster, String host, int port, Optional<URI> uri, State state,
		long incarnation, Instant startedAt, Map<String, String> attributes) {

	public ClusterMember {
		attributes = Map.copyOf(attributes);
	}

	/**
	 * Returns one attribute.
	 * @param name the name of the attribute
	 * @return the value; {@code null} if the member has no such attribute
	 */
	public @Nullable String attribute(String name) {
		return this.attributes.get(name);
	}

	/** The kinds of members. */
	public enum Kind {

		/** A server of the cluster. */
		SERVER,

		/** A client of the cluster: any process that is not a listed server. */
		CLIENT

	}

	/** Whether heartbeats arrive. After a longer silence, the member is removed. */
	public enum State {

		/** Heartbeats arrive. */
		UP,

		/** Heartbeats are missing. */
		SUSPECT

	}

}
