package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.lock.TicketLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Three instances with scheduled tasks, whose wall clocks are three seconds apart. */
@EnabledIf(value = "io.submarine.cluster.integration.faults.ClockWrongTests#libraryIsThereOrMustBe",
		disabledReason = "needs libfaketime, of Debian's package faketime")
@ExtendWith(SharedCluster.class)
class ClusterSchedulerTests {

	@Test
	void tasksRunOnOneInstanceThroughAStopAndAKill(ClusterProcesses cluster) throws IOException {
		TicketLocks observer = LockingProcess.locksHere(cluster, LockingProcess.LEASE);
		List<LockingProcess> all = new ArrayList<>();
		for (String offset : List.of("+0", "+3", "-3")) {
			all.add(LockingProcess.start(cluster, ClockWrongTests.withClock(offset), "--tasks=true"));
			await().atMost(ClusterProcesses.LIMIT)
				.until(() -> observer.tickets("", false).getOrDefault("scheduled-tasks", List.of()).size() == all
					.size());
		}
		LockingProcess first = all.get(0);
		LockingProcess second = all.get(1);
		LockingProcess third = all.get(2);
		assertThat(second.awaitFirst("ready", "clock").token() - third.awaitFirst("ready", "clock").token())
			.isBetween(5000L, 7000L);

		first.awaitFirst("begun", "cron");
		first.process().send("next-run " + FaultForm.choose(2000, 5000));
		first.awaitFirst("begun", "long");
		assertThat(first.process().terminate(ClusterProcesses.LIMIT)).isTrue();
		FaultForm.assertWithin(Duration.ofSeconds(1), "next leader after the last run",
				first.awaitFirst("ended", "long").at(), second.awaitFirst("begun", "delayed").at());

		second.awaitFirst("begun", "cron");
		second.process().kill();
		FaultForm.assertWithin(Duration.ofSeconds(10), "next leader after a kill", System.nanoTime(),
				third.awaitFirst("begun", "delayed").at());
		third.awaitFirst("begun", "cron");
		assertThat(LockingProcess.inOrder(all, "begun|ended")).extracting((report) -> all.indexOf(report.by()))
			.isSorted();
	}

}
