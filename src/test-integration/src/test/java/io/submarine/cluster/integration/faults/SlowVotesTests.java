package io.submarine.cluster.integration.faults;

import java.io.IOException;

import io.submarine.cluster.integration.processes.LongFormOnly;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests elections on slow disks. JRaft holds the node lock while it persists a vote, and
 * no event loop may block on that lock. The watchdog that detects blocked event loops
 * runs only in the long form.
 */
@LongFormOnly
class SlowVotesTests extends ClusterUnderLoad {

	private static final int ELECTIONS = 3;

	@BeforeEach
	void slowDownVotes() throws IOException {
		for (int server = 0; server < 3; server++) {
			this.cluster.faults(server).slowDownVotes();
		}
	}

	@Test
	void partitionedLeaderIsReplacedAlthoughPersistingVotesIsSlow() throws IOException {
		for (int election = 0; election < ELECTIONS; election++) {
			int old = this.cluster.leader();
			this.cluster.faults(old).isolate();
			this.cluster.leaderBut(old);
			awaitProgress();
			this.cluster.faults(old).heal();
			this.cluster.awaitCaughtUp(old);
		}
	}

	@Test
	void killedLeaderIsReplacedAlthoughPersistingVotesIsSlow() {
		for (int election = 0; election < ELECTIONS; election++) {
			int old = this.cluster.leader();
			this.cluster.kill(old);
			this.cluster.leaderBut(old);
			awaitProgress();
			this.cluster.restart(old);
			this.cluster.awaitCaughtUp(old);
		}
	}

}
