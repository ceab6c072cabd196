package io.submarine.cluster.integration.faults;

import java.io.IOException;

import io.submarine.cluster.integration.processes.LongFormOnly;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Elections on slow disks. JRaft's node is locked while a vote is written, and no event
 * loop may wait for that. Only the long form has the watchdog that checks it.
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
	void leaderThatIsCutOffIsReplaced() throws IOException {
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
	void leaderThatIsKilledIsReplaced() {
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
