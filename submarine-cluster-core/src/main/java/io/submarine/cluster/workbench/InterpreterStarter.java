package io.submarine.cluster.workbench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.NotAppliedException;

/**
 * Starts interpreter groups: chooses a server, takes the lock
 * {@code interpreter/<group>}, starts the process and waits until it has registered. If
 * that fails, it tries the next best server under a new lock. A process can register only
 * under its own lock, so a group gets one process, however many servers start it. It is a
 * bean, for the first cluster of this process. Thread-safe.
 */
public interface InterpreterStarter {

	/**
	 * The cluster of this starter.
	 * @return the name of the cluster
	 */
	String cluster();

	/**
	 * Reads the attempts in progress in the whole cluster. A server that is asked to
	 * start a process can check them first.
	 * @return the attempts in the order of their groups
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 */
	List<InterpreterStart> starts();

	/**
	 * Returns the load of all servers whose heartbeats arrive.
	 * @return the servers in the order of their ids
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 */
	List<ServerLoad> loads();

	/**
	 * Starts a group unless it has a process. Blocks until the process has registered.
	 * @param groupId the group
	 * @param timeout the maximum time from the launch of a process to its registration;
	 * then the next server is tried
	 * @param launcher starts a process on a server
	 * @return the process of the group, new or not; empty if another caller is starting
	 * it
	 * @throws NotAppliedException if there is no server, the start failed on every
	 * server, or the lock could not be asked for. The group is free for another start
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 */
	Optional<ClusterMember> start(String groupId, Duration timeout, ProcessLauncher launcher);

}
