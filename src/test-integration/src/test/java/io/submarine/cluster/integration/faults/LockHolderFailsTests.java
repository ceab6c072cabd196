package io.submarine.cluster.integration.faults;

import java.util.List;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.lock.TicketLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pauses or kills the process that holds a lock. {@link PartitionTests} covers a
 * partitioned lock holder.
 */
@ExtendWith(SharedCluster.class)
class LockHolderFailsTests {

	@Test
	void lockFailsOverFromAKilledOrPausedHolderAndTheResumedHolderDetectsTheLoss(ClusterProcesses cluster) {
		LockingProcess killed = LockingProcess.start(cluster, List.of());
		LockingProcess paused = LockingProcess.start(cluster, List.of());
		TicketLocks next = LockingProcess.locksHere(cluster, ClusterProcesses.LIMIT);
		long ofKilled = killed.hold("of-killed").token();
		long ofPaused = paused.hold("of-paused").token();
		paused.process().pause();
		killed.process().kill();
		long failedAt = System.nanoTime();
		assertThat(next.acquire("of-paused").token()).isGreaterThan(ofPaused);
		long passedAt = System.nanoTime();
		assertThat(next.acquire("of-killed").token()).isGreaterThan(ofKilled);
		DocumentedTime.EXPIRY.assertKept("next holder after kill and pause", failedAt, System.nanoTime());
		paused.process().resume();
		paused.awaitFirst("told", "of-paused");
		paused.awaitFirst("refused", "of-paused");
		assertThat(paused.reports("held")).allMatch((report) -> report.at() < passedAt);
		assertThat(next.tickets("of-", false).values()).hasSize(2).allMatch((queue) -> queue.size() == 1);
	}

}
