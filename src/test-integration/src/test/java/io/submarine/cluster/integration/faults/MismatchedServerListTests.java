package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests server lists that differ between servers or that change while servers are down.
 */
@LongFormOnly
class MismatchedServerListTests extends ClusterUnderLoad {

	@Test
	void voterThatMissedAMembershipChangeHelpsElectANewlyAddedServer() {
		this.cluster.kill(2);
		this.cluster.list(0, 1, 2, 3, 4);
		this.cluster.launch(0, 1, 3, 4);
		IntStream.of(3, 4).forEach((server) -> this.cluster.awaitStatus(server, "AVAILABLE"));
		awaitProgress();
		this.cluster.kill(0, 1, 3, 4);
		assertThat(identity(2).voters()).hasSize(3);
		this.cluster.list(0, 1, 2);
		this.cluster.launch(2);
		this.cluster.list(0, 1, 2, 3, 4);
		this.cluster.launch(3, 4);
		this.cluster.awaitStatus(2, "AVAILABLE");
	}

	/**
	 * The leader and one more of the five voters crash, so the vote of the paused server
	 * is needed. On resuming, that server receives old messages from the server that
	 * bootstrapped the cluster, and does not vote while it still regards the sender as
	 * the leader. The delay is longest if the sender is still running.
	 */
	@ParameterizedTest
	@CsvSource({ "0, 1", "3, 0", "3, 1" })
	void voterPausedDuringAMembershipChangeHelpsElectALeaderWithinTwoElectionTimeouts(int leader, int other)
			throws IOException {
		this.cluster.process(2).pause();
		this.cluster.list(0, 1, 2, 3, 4);
		this.cluster.launch(0, 1, 3, 4);
		IntStream.of(0, 1, 3, 4).forEach((server) -> this.cluster.awaitStatus(server, "AVAILABLE"));
		if (this.cluster.leader() != leader) {
			assertThat(this.cluster.ask(this.cluster.leader(), "transfer " + this.cluster.address(leader)))
				.isEqualTo("transferred");
		}
		awaitProgress();
		assertThat(identity(2).voters()).hasSize(3);
		this.cluster.kill(leader, other);
		long killed = System.nanoTime();
		this.cluster.process(2).resume();
		this.cluster.leader();
		DocumentedTime.ELECTION.assertKept("a leader after two crashes", killed, System.nanoTime());
	}

	@Test
	void unlistedServersAreNotRemovedWhileARemainingVoterIsDown() {
		changeList(0, 1, 2, 3, 4);
		this.cluster.kill(2);
		this.cluster.list(0, 1, 2);
		this.cluster.launch(0, 1, 3, 4);
		this.cluster.awaitAnswer(0, "waiting", "will remove <3>, <4>,", "response from <2>");
		awaitProgress();
		int leader = this.cluster.leader();
		this.cluster.wipe(leader);
		awaitProgress();
		// Restart the wiped server only if it is still listed, because it would otherwise
		// start as a client.
		this.cluster.launch((leader < 2) ? new int[] { leader, 2 } : new int[] { 2 });
		finishChange(0, 1, 2);
	}

	@Test
	void removedServerReturnsAsAClientAndVotesWhenItIsListedAgain() {
		int id = identity(2).id();
		this.cluster.kill(2);
		this.cluster.list(0, 1, 3);
		this.cluster.launch(0, 1, 3);
		finishChange(0, 1, 3);
		this.cluster.list(0, 1, 2);
		this.cluster.launch(2);
		this.cluster.awaitAnswer(2, "waiting", "<2> is on the server list of 0 of 3 voters");
		this.cluster.awaitServerOrClient(2);
		changeList(0, 1, 2);
		assertThat(identity(2).id()).isEqualTo(id);
	}

	@Test
	void replacingTheWholeServerListBootstrapsAnEmptyClusterAndPreservesTheOldData() throws IOException {
		this.cluster.list(3, 4, 5);
		this.cluster.launch(2);
		awaitCrash(2, "its start");
		assertThat(this.cluster.log(2)).contains("contains none of those servers");
		this.cluster.launch(3, 4, 5);
		this.cluster.awaitVoters(3, 4, 5);
		assertThat(this.cluster.client("new").get(this.load.key(0), String.class)).isEmpty();
		this.leaders.exclude(3, 4, 5);
		this.cluster.list(0, 1, 2);
		this.cluster.launch(2);
		finishChange(0, 1, 2);
	}

	@Test
	void serversWithDataFromSeparateClustersStayUnavailableUntilAllButOneAreWiped() throws Exception {
		discardCluster();
		for (int server = 2; server >= 0; server--) {
			this.cluster.list(server);
			this.cluster.launch(server);

			this.cluster.awaitVoters(server);
			this.cluster.client("alone").put("server", server);
			this.leaders.check();
		}
		startLoad();
		awaitProgress();
		this.cluster.list(0, 1, 2);
		for (int server = 0; server < 3; server++) {
			this.cluster.launch(server);
			this.cluster.awaitAnswer(server, "waiting", "belongs to different clusters");
			assertThat(this.cluster.status(server)).isEqualTo("STARTING");
		}
		this.cluster.wipe(1, 2);
		this.cluster.launch(1, 2);
		finishChange(0, 1, 2);
		this.cluster.launch(0, 1, 2);
		awaitLeaderAfterStartOf(0, 1, 2);
		finishChange(0, 1, 2);
		assertThat(this.client.get("server", Integer.class)).contains(0);
	}

	@Test
	void singleServerKeepsItsEntriesAtANewAddress() throws IOException {
		this.cluster.list(0);
		this.cluster.launch(0, 1, 2);
		finishChange(0);
		// The identity file is updated shortly after the Raft log.
		await().atMost(ClusterProcesses.LIMIT).until(() -> identity(0).isOnlyVoter());
		long dataSet = identity(0).dataSet();
		this.cluster.kill(0);
		this.cluster.wipe(1);
		this.leaders.check();
		Files.move(this.cluster.dataDirectory(0), this.cluster.dataDirectory(1));
		this.cluster.list(1);
		this.cluster.launch(1);
		finishChange(1);
		assertThat(identity(1).dataSet()).isNotEqualTo(dataSet);
	}

}
