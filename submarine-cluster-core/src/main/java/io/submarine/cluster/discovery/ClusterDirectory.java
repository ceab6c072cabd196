package io.submarine.cluster.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;

/**
 * The members of one cluster: all processes, servers and clients, that have registered
 * and send heartbeats. Changes are published as {@link MemberEvent}s.
 * <p>
 * Look-ups read a copy in this process and send no message. The copy contains all members
 * at one revision, which never decreases. While there is a quorum, it is some
 * milliseconds old, and a member that has crashed remains until {@code heartbeat-timeout}
 * has passed. Without a quorum, the copy contains the members known last: some may have
 * left, and others may have joined. For a decision that needs the present state, use a
 * linearizable read or a condition.
 * <p>
 * Before the members have been read for the first time, look-ups block for at most the
 * operation timeout. Then they throw a {@link io.submarine.cluster.ReadFailedException}.
 * Thread-safe.
 */
public interface ClusterDirectory {

	/**
	 * Returns all members.
	 * @return clients, then servers, each in the order of their ids
	 */
	List<ClusterMember> all();

	/**
	 * Finds a member.
	 * @param id the id; if a server and a client have the same id, the server is found
	 * @return the member; empty if there is none
	 */
	Optional<ClusterMember> find(String id);

	/**
	 * Finds all fields that a member has registered, with its state and its last report.
	 * Does not wait for new reports: to get them, call {@link #reports()} first.
	 * {@code ServerMeta} and {@code InterpreterMeta} name the fields, and give them
	 * types.
	 * @param kind the kind of the member
	 * @param id the id of the member
	 * @return a copy of the fields, as JSON's texts, numbers, lists and maps; empty if
	 * there is no such member
	 */
	Optional<Map<String, Object>> details(ClusterMember.Kind kind, String id);

	/**
	 * Waits until a member has joined. Blocks. Listeners that block do not delay it.
	 * @param id the id of the member
	 * @param timeout how long to wait, from 1 ms to 1 hour
	 * @return the member; empty if it did not join in time
	 * @throws io.submarine.cluster.ReadFailedException if the member may have joined, but
	 * the cluster cannot be reached or has no quorum; or if the wait was interrupted or
	 * the client was stopped
	 */
	Optional<ClusterMember> await(String id, Duration timeout);

	/**
	 * Returns the last heartbeats of the members and their use of resources, as reported
	 * by the leader. Works without a quorum. Blocks up to 2 seconds, and returns the
	 * previous reports if no server answers. The reports are read at most once per
	 * {@code heartbeat-interval}.
	 * @return the reports by the ids of members; a member that has just joined has none
	 */
	Map<String, MemberReport> reports();

}
