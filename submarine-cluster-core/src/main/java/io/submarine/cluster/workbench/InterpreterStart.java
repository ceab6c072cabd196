package io.submarine.cluster.workbench;

import java.util.List;

/**
 * A single attempt to start the process of an interpreter group. The attempt lasts as
 * long as the {@link InterpreterStarter} holds the group's lock for it.
 *
 * @param groupId the ID of the interpreter group
 * @param server the member ID of the server on which the process should run
 * @param id the unique ID of this attempt, which is the
 * {@linkplain io.submarine.cluster.lock.ClusterLock#key() key} of the acquired lock
 * @param token the fencing token of the acquired lock. Other systems can use the token to
 * reject requests from a process that an earlier attempt started
 */
public record InterpreterStart(String groupId, String server, String id, long token) {

	/**
	 * Returns the command-line arguments that associate the launched process with this
	 * attempt. If the attempt is already over when the process tries to register, the
	 * process exits instead of joining the cluster.
	 * @return command-line arguments for a Spring Boot application
	 */
	public List<String> arguments() {
		return List.of("--submarine.interpreter.group-id=" + this.groupId,
				"--submarine.interpreter.server=" + this.server, "--submarine.interpreter.start-id=" + this.id,
				"--submarine.interpreter.fencing=" + this.token);
	}

}
