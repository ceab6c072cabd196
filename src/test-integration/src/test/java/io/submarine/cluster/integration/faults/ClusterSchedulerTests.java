package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import io.submarine.cluster.integration.faults.LockingProcess.Report;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.lock.TicketLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests scheduled jobs in real processes that are shut down or killed. */
@ExtendWith(SharedCluster.class)
class ClusterSchedulerTests {

	private static final Pattern NOT_RUN = Pattern.compile(
			"(?:has missed|skips|was interrupted during) its (?:run scheduled for |\\d+ runs scheduled from )(\\S+Z)(?: to (\\S+Z))?");

	@Test
	@EnabledIf(value = "io.submarine.cluster.integration.faults.ClockWrongTests#libraryIsThereOrMustBe",
			disabledReason = "needs libfaketime, of Debian's package faketime")
	void jobsFailOverWithoutOverlapAfterAShutdownAndACrashDespiteClockSkew(ClusterProcesses cluster)
			throws IOException {
		TicketLocks observer = LockingProcess.locksHere(cluster, LockingProcess.LEASE);
		List<LockingProcess> all = new ArrayList<>();
		for (String offset : List.of("+0", "+3", "-3")) {
			all.add(LockingProcess.start(cluster, ClockWrongTests.withClock(offset), "--tasks=true"));
			awaitCandidates(observer, all.size());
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
		FaultForm.assertWithin(Duration.ofSeconds(1), "next run after the long one",
				first.awaitFirst("ended", "long").at(), second.awaitFirst("begun", "delayed").at());

		second.awaitFirst("begun", "cron");
		second.process().kill();
		FaultForm.assertWithin(Duration.ofSeconds(10), "next leader after a kill", System.nanoTime(),
				third.awaitFirst("begun", "delayed").at());
		third.awaitFirst("begun", "cron");
		for (String names : List.of("delayed|long", "cron")) {
			assertThat(LockingProcess.inOrder(all, "begun|ended")).filteredOn((report) -> report.name().matches(names))
				.extracting((report) -> all.indexOf(report.by()))
				.isSorted();
		}
	}

	@Test
	void everyScheduledRunStartsOnceOrIsLoggedAsMissedAcrossFailovers(ClusterProcesses cluster) throws IOException {
		TicketLocks observer = LockingProcess.locksHere(cluster, LockingProcess.LEASE);
		List<LockingProcess> all = new ArrayList<>(List.of(startJob(cluster)));
		int rounds = FaultForm.choose(1, 10);
		for (int round = 0; round < 2 * rounds; round++) {
			LockingProcess leader = all.get(round);
			leader.awaitFirst("begun", "job");
			all.add(startJob(cluster));
			all.get(round + 1).awaitFirst("ready", "clock");
			if (round < rounds) {
				assertThat(leader.process().terminate(ClusterProcesses.LIMIT)).isTrue();
			}
			else {
				leader.process().kill();
			}
		}
		all.get(2 * rounds).awaitFirst("begun", "job");
		assertThat(all.get(2 * rounds).process().terminate(ClusterProcesses.LIMIT)).isTrue();
		assertThat(observer.tickets("jobs/job/", false)).isEmpty();

		List<Long> started = LockingProcess.inOrder(all, "begun").stream().map(Report::token).toList();
		assertThat(started).doesNotHaveDuplicates().isSorted();
		Set<Long> known = new HashSet<>(started);
		for (LockingProcess each : all) {
			NOT_RUN.matcher(Files.readString(each.log())).results().forEach((found) -> {
				long last = Instant.parse(Objects.requireNonNullElse(found.group(2), found.group(1))).getEpochSecond();
				LongStream.rangeClosed(Instant.parse(found.group(1)).getEpochSecond(), last).forEach(known::add);
			});
		}
		List<Long> times = LongStream
			.iterate(started.get(0), (time) -> time <= started.get(started.size() - 1), (time) -> time + 2)
			.boxed()
			.toList();
		System.out.println("Measured: of " + times.size() + " times, " + started.size() + " started");
		assertThat(known).containsAll(times);
	}

	private static LockingProcess startJob(ClusterProcesses cluster) {
		return LockingProcess.start(cluster, List.of(), "--job=true", "--spring.application.name=job",
				"--submarine.cluster.heartbeat-interval=" + FaultForm.choose("1s", "3s"),
				"--submarine.cluster.heartbeat-timeout=" + FaultForm.choose("5s", "9s"));
	}

	private static void awaitCandidates(TicketLocks observer, int count) {
		await().atMost(ClusterProcesses.LIMIT)
			.until(() -> observer.tickets(TicketLocks.JOB_ELECTIONS, false)
				.values()
				.stream()
				.anyMatch((queue) -> queue.size() == count));
	}

}
