package io.submarine.cluster.workbench;

import java.util.List;

/**
 * One attempt to start the process of an interpreter group, under the group's lock.
 *
 * @param groupId the group
 * @param server the server where the process is to run
 * @param id the {@linkplain io.submarine.cluster.lock.ClusterLock#key() key} of the lock,
 * which no other attempt has
 * @param token the fencing token of the lock. Other systems can use it to reject requests
 * of an earlier process
 */
public record InterpreterStart(String groupId, String server, String id, long token) {

	/**
	 * Returns the arguments that connect the process with this attempt. If the attempt
	 * has ended when the process registers, the process does not join, and ends.
	 * @return command line arguments for a Spring Boot application
	 */
	public List<String> arguments() {
		return List.of("--submarine.interpreter.group-id=" + this.groupId,
				"--submarine.interpreter.server=" + this.server, "--submarine.interpreter.start-id=" + this.id,
				"--submarine.interpreter.fencing=" + this.token);
	}

}
