package io.submarine.cluster.integration.processes;

import java.util.stream.Stream;

/**
 * A moment in a change of the voters: just before or after a server writes a
 * configuration to its log.
 *
 * @param voters the number of voters after the change, among which the server is; 0 for a
 * configuration without it
 * @param joint whether it is the first of the two entries of a change
 * @param written whether the entry is on disk
 */
public record CrashPoint(int voters, boolean joint, boolean written) {

	/** The point at which a new server has written its first log entries. */
	public static final CrashPoint CATCHING_UP = new CrashPoint(0, false, true);

	/**
	 * All points of a change.
	 * @param voters the number of voters after it
	 * @return the points in their order
	 */
	public static Stream<CrashPoint> ofChangeTo(int voters) {
		return Stream.of(new CrashPoint(voters, true, false), new CrashPoint(voters, true, true),
				new CrashPoint(voters, false, false), new CrashPoint(voters, false, true));
	}

}
