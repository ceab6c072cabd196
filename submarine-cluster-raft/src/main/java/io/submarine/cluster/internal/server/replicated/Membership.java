package io.submarine.cluster.internal.server.replicated;

import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.voters.RecoveryCheck;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.voters.VoterReporter;
import io.submarine.cluster.internal.support.concurrent.Clock;

/** The components that decide which servers vote, and when the Raft node may start. */
record Membership(VoterDriver voters, VoterReporter reporter, RecoveryCheck recovery) {

	/**
	 * Creates the components without starting them.
	 * @param startNode starts the Raft node, and receives the first voter of a new
	 * cluster
	 * @param restartAsNew restarts the server with a new identity
	 */
	static Membership create(ServerBase base, ServerFiles files, Replication replication, StatusTracker status,
			Consumer<@Nullable PeerId> startNode, Runnable restartAsNew) {
		ServerSettings settings = base.settings();
		Threads threads = base.threads();
		RaftNode node = replication.node();
		ServerReports reports = replication.reports();
		// If port 0 is configured, the stored identity contains the port that was
		// assigned at the first startup, so use that address as the server list.
		VoterDriver.Run run = new VoterDriver.Run(settings.displayName(), base.address(),
				base.hasFreePort() ? List.of(files.identity().server()) : base.listed(), base.hasFreePort(),
				settings.restoreFrom() != null, settings.electionTimeout(), Clock.SYSTEM.nanoTime());
		RuntimeVoterHost host = new RuntimeVoterHost(base.context(), base.address(), node, replication.replicators(),
				replication.transfer(), base.directory(), replication.replica(), files.initialState(), status,
				base.failure(), base.ticker(), threads.raft(), startNode, restartAsNew);
		VoterDriver voters = new VoterDriver(run, files.identity(), KnownData.isRemembered(settings.dataDirectory()),
				node, base.raft(), host, host, reports, threads.background(), threads.raft(), Clock.SYSTEM,
				new Random());
		return new Membership(voters, new VoterReporter(voters, node, host, host, reports),
				new RecoveryCheck(voters, host, reports, Clock.SYSTEM));
	}

}
