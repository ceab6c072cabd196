package io.submarine.cluster.workbench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.NotAppliedException;

/**
 * Starts the process of an interpreter group on one of the cluster's servers. The starter
 * is available as a bean for the first cluster of this instance. Implementations are
 * thread-safe.
 * <p>
 * The starter selects a server, acquires the lock {@code interpreter/<group>}, launches
 * the process and waits for it to register as a member. If the attempt fails, the starter
 * acquires the lock again and tries the next best server. A process can register only
 * while the lock acquired for its own attempt is held. A group therefore gets only one
 * process, even if several servers try to start it concurrently.
 */
public interface InterpreterStarter {

	/**
	 * Returns the name of the cluster in which this starter starts interpreters.
	 * @return the cluster name
	 */
	String cluster();

	/**
	 * Returns the start attempts that are currently in progress anywhere in the cluster.
	 * A server that receives a request to launch a process can use this method to verify
	 * that the attempt is still active.
	 * @return the attempts in progress, sorted by group ID
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not respond
	 */
	List<InterpreterStart> starts();

	/**
	 * Returns the current load of each server whose heartbeats are arriving on time.
	 * @return the load of each server, sorted by member ID
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not respond
	 */
	List<ServerLoad> loads();

	/**
	 * Starts a process for the given interpreter group, unless the group already has one.
	 * Blocks until the process has registered as a member.
	 * @param groupId the ID of the interpreter group
	 * @param timeout the maximum time to wait for a launched process to register before
	 * the next server is tried
	 * @param launcher the callback that launches the process on the selected server
	 * @return the member that represents the group's new or existing process, or an empty
	 * {@code Optional} if another caller is currently starting the group
	 * @throws NotAppliedException if no server is available, if the start failed on every
	 * server, or if the request for the lock failed. The group can be started again
	 * afterward
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not respond
	 */
	Optional<ClusterMember> start(String groupId, Duration timeout, ProcessLauncher launcher);

}
