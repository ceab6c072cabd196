package io.submarine.cluster.member;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;

/**
 * The directory of a cluster's members. A member is an instance, either a server or a
 * client, that has registered with the cluster and sends heartbeats. Changes to the
 * directory are published as {@link MemberEvent}s. Implementations are thread-safe.
 * <p>
 * Lookups are served from a local copy and do not wait for a network call. The copy is a
 * consistent snapshot of all members at a single revision, and it never goes back to an
 * older revision. While the cluster has a quorum, the copy lags behind by a few
 * milliseconds, or in database mode by up to one polling interval. A member that has
 * crashed remains listed until {@code submarine.cluster.heartbeat-timeout} has elapsed.
 * Without a quorum, the copy contains the last known members, even though members may
 * have left or joined since. If a decision depends on the current state, use a
 * linearizable read or a conditional write instead.
 * <p>
 * Until the members have been loaded for the first time, lookups block for at most the
 * operation timeout. If the members are still unknown after that time, lookups throw a
 * {@link io.submarine.cluster.ReadFailedException}.
 */
public interface ClusterMembers {

	/**
	 * Returns all members of the cluster.
	 * @return the clients followed by the servers, with each group sorted by ID
	 */
	List<ClusterMember> list();

	/**
	 * Finds the member with the given ID. If a server and a client have the same ID, the
	 * server is returned.
	 * @param id the ID of the member
	 * @return the member, or an empty {@code Optional} if no such member is registered
	 */
	Optional<ClusterMember> find(String id);

	/**
	 * Returns all fields that a member has registered, together with its state and the
	 * values from its most recent report. {@code ServerMeta} and {@code InterpreterMeta}
	 * document these fields and provide typed access to them.
	 * <p>
	 * This method does not wait for new reports to be fetched. If you need current
	 * values, call {@link #reports()} first.
	 * @param kind the kind of the member
	 * @param id the ID of the member
	 * @return a copy of the fields, with JSON values represented as strings, numbers,
	 * lists and maps, or an empty {@code Optional} if no such member is registered
	 */
	Optional<Map<String, Object>> details(ClusterMember.Kind kind, String id);

	/**
	 * Blocks until the member with the given ID has joined the cluster. Returns
	 * immediately if the member is already registered. Slow {@link MemberEvent} listeners
	 * do not delay this method.
	 * @param id the ID of the member
	 * @param timeout the maximum time to wait, from 1 ms to 1 hour
	 * @return the member, or an empty {@code Optional} if it did not join within the
	 * timeout
	 * @throws io.submarine.cluster.ReadFailedException if it is unknown whether the
	 * member has joined because the cluster is unreachable or has no quorum, if the
	 * thread is interrupted, or if the cluster is stopped on this instance during the
	 * wait
	 * @throws IllegalArgumentException if the timeout is out of range
	 */
	Optional<ClusterMember> await(String id, Duration timeout);

	/**
	 * Returns the time of the last heartbeat and the resource usage of each member, as
	 * reported by the Raft leader.
	 * <p>
	 * Reports are fetched at most once per {@code submarine.cluster.heartbeat-interval},
	 * and fetching them does not require a quorum. This method blocks for up to 2
	 * seconds. If no server responds within that time, it returns the previously fetched
	 * reports.
	 * @return the reports, keyed by member ID. A member that has just joined does not
	 * have a report yet
	 */
	Map<String, MemberReport> reports();

}
