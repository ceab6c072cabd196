package io.submarine.cluster;

import java.net.URI;
import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * A point-in-time record of an instance that has registered with its cluster. You can
 * look up members in the {@link io.submarine.cluster.member.ClusterMembers}.
 *
 * @param id the ID of the member, which is unique among the members of the same kind. A
 * server uses its address, and a client uses {@code submarine.cluster.member.id} or a
 * generated name
 * @param kind whether the member is a server or a client
 * @param cluster the name of the cluster
 * @param host the host at which the member can be reached, or an empty string if it did
 * not register one. For a server, this is the host of its cluster address
 * @param port the port at which the member can be reached, or 0 if it did not register
 * one. For a server, this is its cluster port
 * @param uri the base URI of the member's web server, including the context path and
 * without a trailing slash (for example {@code https://10.0.0.9:8443/notes}), or
 * {@code null} if the member has no web server
 * @param state whether the member is responsive and accepts new work
 * @param incarnation a number that identifies this registration. It increases each time
 * that the same member registers from scratch
 * @param startedAt the time at which the member's process was started, according to the
 * member's clock
 * @param attributes the custom attributes that the member has registered
 */
public record ClusterMember(String id, Kind kind, String cluster, String host, int port, @Nullable URI uri, State state,
		long incarnation, Instant startedAt, Map<String, String> attributes) {

	public ClusterMember {
		attributes = Map.copyOf(attributes);
	}

	/**
	 * Returns the value of a custom attribute.
	 * @param name the name of the attribute
	 * @return the value, or {@code null} if the member has no such attribute
	 */
	public @Nullable String attribute(String name) {
		return this.attributes.get(name);
	}

	/**
	 * The kinds of members, which are determined by how an instance is configured.
	 */
	public enum Kind {

		/**
		 * An instance that has an embedded server. In database mode, this is every
		 * instance that is not configured as a client.
		 */
		SERVER,

		/**
		 * An instance that has no embedded server and stores no data, for example because
		 * its address is not in the server list.
		 */
		CLIENT

	}

	/**
	 * Whether a member is responsive and accepts new work. A member that sends no
	 * heartbeat for {@code submarine.cluster.heartbeat-timeout} is removed from the
	 * directory.
	 */
	public enum State {

		/**
		 * The member is in service, and its heartbeats are arriving on time.
		 */
		UP,

		/**
		 * The member has missed heartbeats and may have failed. This state also applies
		 * to a drained instance.
		 */
		SUSPECT,

		/**
		 * The instance is running, but has been {@linkplain Cluster#drain drained} and
		 * should receive no new work. It can still hold locks and finish its runs.
		 */
		DRAINING

	}

}
