package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.CrashPoint;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.ServerFaults;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests membership changes under load while servers crash or are partitioned. The short
 * form tests only one crash, because the library's in-process tests already cover changes
 * to the server list.
 */
class ChangeOfVotersTests extends ClusterUnderLoad {

	@Test
	void shrinkingToOneServerCompletesAfterThatServerCrashesDuringTheChange() throws IOException {
		for (CrashPoint point : FaultForm.choose(List.of(new CrashPoint(1, false, false)),
				CrashPoint.ofChangeTo(1).toList())) {
			if (!this.cluster.process(1).isAlive()) {
				changeList(0, 1, 2);
			}
			this.cluster.faults(0).haltAt(point);
			roll(0);
			restartAfterCrash(0, point);
			awaitLeaderAfterStartOf(0);
			finishChange(0);
		}
	}

	@Test
	@LongFormOnly
	void addingRemovingAndReplacingServersCausesNoFailedRequests() {
		changeList(0, 1, 2, 3, 4);
		changeList(0, 1, 2);
		changeList(0, 1, 2, 3, 4, 5);
		changeList(3, 4, 5);
		assertThat(this.load.failed()).isEmpty();
	}

	@Test
	@LongFormOnly
	void singleServerGrowsToFiveAndShrinksAgainWithoutAFailedCall() {
		changeList(0);
		changeList(0, 1, 2);
		changeList(0, 1, 2, 3, 4);
		changeList(0, 1, 2);
		changeList(0);
		assertThat(this.load.failed()).isEmpty();
	}

	@Test
	@LongFormOnly
	void membershipChangeCompletesAfterTheLeaderCrashesAtAnyStep() throws IOException {
		changeList(0, 1, 2, 3, 4);
		for (CrashPoint point : pointsOfALostDisk()) {
			int leader = this.cluster.leader();
			this.cluster.faults(leader).haltAt(point);
			loseDisk((leader + 1) % 5);
			restartAfterCrash(leader, point);
			finishChange(0, 1, 2, 3, 4);
		}
	}

	@Test
	@LongFormOnly
	void membershipChangeCompletesAfterTheLeaderIsPartitionedAtAnyStep() throws IOException {
		changeList(0, 1, 2, 3, 4);
		for (CrashPoint point : pointsOfALostDisk()) {
			cutOffLeader(point, false, false);
		}
		for (CrashPoint point : CrashPoint.ofChangeTo(5).toList()) {
			cutOffLeader(point, false, true);
			cutOffLeader(point, true, false);
		}
	}

	private void cutOffLeader(CrashPoint point, boolean reachesOld, boolean reachesNew) throws IOException {
		ClusterMetadataTemplate withLongTimeout = this.client.withTimeout(ClusterProcesses.LIMIT);
		long lease = withLongTimeout.leases().grant(Duration.ofHours(1));
		int leader = this.cluster.leader();
		int added = (leader + 1) % 5;
		ServerFaults faults = this.cluster.faults(leader);
		faults.spare(IntStream.range(0, 5)
			.filter((server) -> (server == added) ? reachesNew : reachesOld)
			.mapToObj(this.cluster::address)
			.toList());
		faults.isolateAt(point);
		loseDisk(added);
		await(point.toString()).atMost(ClusterProcesses.LIMIT).until(faults::isIsolated);
		if (!reachesOld) {
			this.cluster.leaderBut(leader);
		}
		withLongTimeout.leases().revoke(lease);
		CallReply renewal = this.cluster.probe(leader)
			.send(CallRequest.newBuilder()
				.setTimeoutMillis(1_000)
				.setKeepAlive(KeepAlive.newBuilder().addLeaseIds(lease))
				.build())
			.join();
		assertThat(renewal.getKeepAlive().getTtlMillisList()).as("renewals of a revoked lease")
			.noneMatch((ttl) -> ttl > 0);
		awaitProgress();
		faults.heal();
		finishChange(0, 1, 2, 3, 4);
	}

	@Test
	@LongFormOnly
	void membershipChangeCompletesIfTheLeaderFailsWhileANewServerCatchesUp() throws IOException {
		this.cluster.list(0, 1, 2, 3, 4);
		this.cluster.launch(0, 1, 2, 3, 4);
		finishChange(0, 1, 2, 3, 4);
		// Write more than the 1,000 log entries by which a server may lag when it is
		// promoted.
		IntStream.range(0, 1_500)
			.forEach((i) -> this.client.withTimeout(ClusterProcesses.LIMIT).put("filler", "x".repeat(2_000)));
		for (boolean killed : List.of(true, false)) {
			int added = (this.cluster.leader() + 1) % 5;
			this.cluster.faults(added).isolateAt(CrashPoint.CATCHING_UP);
			loseDisk(added);
			await().atMost(ClusterProcesses.LIMIT).until(this.cluster.faults(added)::isIsolated);
			int leader = this.cluster.leader();
			this.cluster.faults(leader).isolate();
			if (killed) {
				this.cluster.launch(leader);
			}
			this.cluster.faults(added).heal();
			this.cluster.awaitStatus(added, "AVAILABLE");
			this.cluster.faults(leader).heal();
			finishChange(0, 1, 2, 3, 4);
		}
	}

	@Test
	@LongFormOnly
	void membershipChangeCompletesAfterTheNewServerCrashesAtAnyStep() throws IOException {
		for (CrashPoint point : Stream.concat(Stream.of(CrashPoint.CATCHING_UP), CrashPoint.ofChangeTo(3)).toList()) {
			int added = this.cluster.follower();
			this.cluster.faults(added).haltAt(point);
			loseDisk(added);
			restartAfterCrash(added, point);
			finishChange(0, 1, 2);
		}
	}

	/**
	 * Returns the crash points for replacing one of five voters after a disk loss. The
	 * leader first removes the old server ID and then adds the new ID.
	 */
	private static List<CrashPoint> pointsOfALostDisk() {
		return Stream.concat(CrashPoint.ofChangeTo(4), CrashPoint.ofChangeTo(5)).toList();
	}

	private void restartAfterCrash(int server, CrashPoint point) {
		awaitCrash(server, point);
		this.cluster.restart(server);
	}

}
