package io.submarine.cluster.integration.faults;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.LockingProcess.Report;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Ten processes with a hundred threads each compete for one lock. */
@LongFormOnly
@ExtendWith(SharedCluster.class)
class ThousandWaitersTests {

	@Test
	void lockIsGrantedFairlyAcrossProcessesWithTwoWritesPerAcquisition(ClusterProcesses cluster) {
		List<LockingProcess> processes = Stream.generate(() -> LockingProcess.start(cluster, List.of()))
			.limit(10)
			.toList();
		processes.forEach((each) -> each.awaitFirst("ready", "clock"));
		AtomicInteger changes = new AtomicInteger();
		cluster.client("counter").watch("_cluster/locks/crowded/", byte[].class, (change) -> changes.incrementAndGet());
		TicketLocks locks = LockingProcess.locksHere(cluster, ClusterProcesses.LIMIT);
		ClusterLock gate = locks.acquire("crowded");
		processes.forEach((each) -> IntStream.range(0, 100).forEach((thread) -> each.process().send("once crowded")));
		await().atMost(ClusterProcesses.LIMIT).until(() -> changes.get() == 11);
		gate.close();
		Progress.awaitCount("changes of tickets", 2002, changes::get);
		List<Report> holders = LockingProcess.checkHolders(processes);
		assertThat(holders).hasSize(1000);
		assertThat(changes).hasValue(2002);
		assertThat(locks.tickets("crowded", false)).isEmpty();
		assertThat(holders.subList(0, 10)).extracting(Report::by).doesNotHaveDuplicates();
		assertThat(holders.subList(0, 500)
			.stream()
			.collect(Collectors.groupingBy(Report::by, Collectors.counting()))
			.values()).allSatisfy((turns) -> assertThat(turns).isBetween(35L, 65L));
	}

}
