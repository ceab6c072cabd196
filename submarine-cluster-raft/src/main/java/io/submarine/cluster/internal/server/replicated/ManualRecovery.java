package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;

import org.slf4j.Logger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.voters.VoterRules;
import io.submarine.cluster.internal.support.concurrent.Loggers;

import com.google.common.util.concurrent.Uninterruptibles;

/**
 * Makes a server the only voter of its cluster after an operator has confirmed that the
 * majority is lost.
 */
final class ManualRecovery {

	private static final Logger logger = Loggers.get(ManualRecovery.class);

	private static final String INTERRUPTED = "this server was restarted or shut down during the recovery";

	private ManualRecovery() {
	}

	/**
	 * Recovers the cluster, and returns the next steps for the operator.
	 */
	static String run(ServerLifecycle<ServerRuntime> lifecycle, String cluster, Collection<ServerAddress> lost) {
		ServerRuntime runtime = lifecycle.runtime();
		if (runtime == null) {
			throw new IllegalStateException("this server is not running");
		}
		ServerParts server = runtime.parts();
		check(server, lost);
		// A recovery releases all locks, but the lost servers may have confirmed a lock
		// just before they were lost. Wait until no holder can still consider its lock
		// valid.
		Uninterruptibles.sleepUninterruptibly(server.reports().recoveryDelay());
		if (lifecycle.runtime() != runtime) {
			throw new IllegalStateException(INTERRUPTED);
		}
		check(server, lost);
		List<Long> replaces = server.recovery().dataSetsToReplace();
		try {
			if (!lifecycle.tryRestartWith(runtime,
					() -> server.changeFiles((files) -> files.recover(replaces, server.initialState()::load)))) {
				throw new IllegalStateException(INTERRUPTED);
			}
		}
		catch (ServerStartException ex) {
			throw new UncheckedIOException("The recovery failed: %s. %s".formatted(ex.getMessage(), ex.action()),
					new IOException(ex));
		}
		String advice = ("The cluster continues with the data of %s, which is now the only voter. Start all other "
				+ "servers with empty data directories. Never start %s with the old data, because the lost "
				+ "servers could form a second cluster.")
			.formatted(server.address(), VoterRules.names(lost));
		logger.warn("Cluster '{}' was recovered. {} All HTTP sessions and rate limits in the cluster were deleted, "
				+ "so users have to log in again if their sessions were stored there.", cluster, advice);
		return advice;
	}

	private static void check(ServerParts server, Collection<ServerAddress> lost) {
		if (server.failure().hasHappened()) {
			throw new IllegalStateException("this server has failed because " + server.failure().reason());
		}
		String refusal = server.recovery().refusal(lost);
		if (refusal != null) {
			throw new IllegalStateException(refusal);
		}
	}

}
