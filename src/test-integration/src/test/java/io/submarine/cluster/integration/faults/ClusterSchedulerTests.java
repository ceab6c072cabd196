package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import io.submarine.cluster.integration.faults.LockingProcess.Report;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.FencedTasks;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskSelection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests scheduled jobs in real processes that are shut down or killed. */
@ExtendWith(SharedCluster.class)
class ClusterSchedulerTests {

	private static final Pattern MISSED = Pattern.compile("has missed (\\d+) of its runs up to (\\S+Z)\\. (Only)?");

	private static final Pattern ABANDONED = Pattern
		.compile("job '[^']+' that was scheduled for (\\S+Z)(?: was interrupted|, because the previous run)");

	@Test
	@EnabledIf(value = "io.submarine.cluster.integration.faults.ClockWrongTests#libraryIsThereOrMustBe",
			disabledReason = "needs libfaketime, of Debian's package faketime")
	void jobsFailOverWithoutOverlapAfterAShutdownAndACrashDespiteClockSkew(ClusterProcesses cluster)
			throws IOException {
		List<LockingProcess> all = new ArrayList<>();
		for (String offset : List.of("+0", "+3", "-3")) {
			all.add(LockingProcess.start(cluster, ClockWrongTests.withClock(offset), "--tasks=true"));
			all.get(all.size() - 1).awaitFirst("begun", "delayed");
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
		long ended = first.awaitFirst("ended", "long").at();
		DocumentedTime.HANDOVER.assertKept("next run after the long one", ended, awaitRun(all, "delayed", ended));

		second.awaitFirst("begun", "cron");
		second.process().send("next-run 600000");
		Report crashed = second.awaitFirst("begun", "long");
		long killed = System.nanoTime();
		second.process().kill();
		long next = awaitRun(all, "delayed", crashed.at());
		assertThat(next).isGreaterThan(killed);
		DocumentedTime.NEXT_RUN.assertKept("next run after a kill", killed, next);
		awaitRun(all, "cron", next);
		assertThat(third.process().terminate(ClusterProcesses.LIMIT)).isTrue();

		List<Report> reports = LockingProcess.inOrder(all, "begun|ended");
		assertThat(reports.stream().filter((report) -> report.name().equals("cron")).map(Report::token).toList())
			.doesNotHaveDuplicates()
			.isSorted();
		// Without an overlap, the end of each run directly follows its start.
		List<Report> pairs = reports.stream()
			.filter((report) -> !report.name().equals("cron") && !report.equals(crashed))
			.toList();
		List<Report> ends = LockingProcess.inOrder(all, "ended");
		for (int i = 0; i < ends.size(); i++) {
			assertThat(pairs.get(2 * i + 1)).isEqualTo(ends.get(i));
		}
	}

	@Test
	void everyScheduledRunStartsOnceOrIsLoggedAsMissedAndEveryTaskRunsAcrossFailovers(ClusterProcesses cluster)
			throws Exception {
		List<LockingProcess> all = new ArrayList<>(List.of(startJob(cluster)));
		int rounds = FaultForm.choose(1, 10);
		for (int round = 0; round < 2 * rounds; round++) {
			LockingProcess runner = all.get(round);
			runner.awaitFirst("begun", "job");
			all.add(startJob(cluster));
			all.get(round + 1).awaitFirst("ready", "clock");
			if (round < rounds) {
				assertThat(runner.process().terminate(ClusterProcesses.LIMIT)).isTrue();
			}
			else {
				runner.process().kill();
			}
		}
		awaitRun(all, "job", System.nanoTime());
		FencedTasks.check(() -> LockingProcess.logs(all));
		assertThat(all.get(2 * rounds).process().terminate(ClusterProcesses.LIMIT)).isTrue();
		assertThat(storedJob(cluster).hasClaim()).as("a claim after a graceful shutdown").isFalse();

		List<Long> started = LockingProcess.inOrder(all, "begun").stream().map(Report::token).toList();
		assertThat(started).doesNotHaveDuplicates().isSorted();
		Set<Long> known = new HashSet<>(started);
		String logs = LockingProcess.logs(all);
		ABANDONED.matcher(logs).results().forEach((found) -> known.add(Instant.parse(found.group(1)).getEpochSecond()));
		MISSED.matcher(logs).results().forEach((found) -> {
			long last = Instant.parse(found.group(2)).getEpochSecond() - ((found.group(3) != null) ? 2 : 0);
			LongStream.range(0, Long.parseLong(found.group(1))).forEach((i) -> known.add(last - 2 * i));
		});
		List<Long> times = LongStream
			.iterate(started.get(0), (time) -> time <= started.get(started.size() - 1), (time) -> time + 2)
			.boxed()
			.toList();
		System.out.println("Measured: of " + times.size() + " times, " + started.size() + " started");
		assertThat(known).containsAll(times);
	}

	private static LockingProcess startJob(ClusterProcesses cluster) {
		return LockingProcess.start(cluster, List.of(), "--job=true", "--fenced-tasks=true",
				"--spring.application.name=job",
				"--submarine.cluster.heartbeat-interval=" + FaultForm.choose("1s", "3s"),
				"--submarine.cluster.heartbeat-timeout=" + FaultForm.choose("5s", "9s"));
	}

	private static StoredTask storedJob(ClusterProcesses cluster) {
		TaskQuery.Builder query = TaskQuery.newBuilder().setSelection(TaskSelection.newBuilder().setIdPrefix("job/"));
		return cluster.routedClient("observer")
			.query("read the job", Query.newBuilder().setTasks(query).build(), ClusterProcesses.LIMIT)
			.join()
			.getTasks()
			.getTasks(0)
			.getTask();
	}

	/** Returns the start of the first run after the given time, on any instance. */
	private static long awaitRun(List<LockingProcess> all, String name, long afterNanos) {
		return await("a run of " + name).atMost(ClusterProcesses.LIMIT)
			.until(() -> LockingProcess.inOrder(all, "begun")
				.stream()
				.filter((report) -> report.name().equals(name) && report.at() > afterNanos)
				.findFirst(), Optional::isPresent)
			.orElseThrow()
			.at();
	}

}
