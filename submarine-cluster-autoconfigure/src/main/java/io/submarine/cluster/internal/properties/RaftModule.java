package io.submarine.cluster.internal.properties;

import io.submarine.cluster.ClusterStartException;

/** Tells whether the application has the module that it may exclude in database mode. */
public final class RaftModule {

	public static final String NAME = "submarine-cluster-raft";

	private static final boolean PRESENT = RaftModule.class.getClassLoader()
		.getResource("io/submarine/cluster/internal/server/replicated/JRaftClusterServer.class") != null;

	private RaftModule() {
	}

	public static boolean isPresent() {
		return PRESENT;
	}

	/**
	 * Fails if the module is missing.
	 * @param use what needs the module, as the subject of a sentence
	 * @param alternative how to do without the module, as an instruction in lower case
	 */
	public static void require(String use, String alternative) {
		if (!PRESENT) {
			throw new ClusterStartException(
					"%s needs the module %s, which is not on the class path.".formatted(use, NAME),
					"Remove the exclusion of %s from your build, or %s.".formatted(NAME, alternative));
		}
	}

}
