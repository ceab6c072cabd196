package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.simulation.JobSimulation.Instance;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an instance that is re-elected to run jobs while one of its runs has lost the
 * job's lock and is still hanging.
 */
class HungJobTests {

	private static final Schedule OFTEN = JobSimulation.every(ofSeconds(10));

	private static final Task HEALTHY = new Task("healthy", OFTEN);

	@AutoClose
	private final JobSimulation simulation = new JobSimulation(1);

	static List<Schedule> schedules() {
		return List.of(OFTEN, new Schedule.FixedRate(ofSeconds(10), Duration.ZERO),
				new Schedule.FixedDelay(ofSeconds(10), Duration.ZERO));
	}

	@ParameterizedTest
	@MethodSource("schedules")
	void anotherInstanceTakesOverTheJobWhenAHungRunLosesItsLock(Schedule schedule) {
		Task task = hangAndLoseTheLock(schedule);
		Instance other = this.simulation.start(task, HEALTHY);
		this.simulation.advance(ofMinutes(1));
		assertThat(this.simulation.starts("job").stream().skip(1).map(Start::instance)).hasSizeBetween(5, 7)
			.containsOnly(other.name);
		assertThat(this.simulation.starts("healthy")).extracting(Start::planned).doesNotHaveDuplicates();
	}

	@Test
	void singleInstanceKeepsRunningOtherJobsAndResumesTheHungJobWhenItsRunFinishes() {
		hangAndLoseTheLock(OFTEN);
		int before = this.simulation.starts("healthy").size();
		this.simulation.advance(ofMinutes(1));
		assertThat(this.simulation.starts("healthy")).hasSize(before + 6);
		assertThat(this.simulation.starts("job")).hasSize(1);
		assertThat(this.simulation.warnings())
			.filteredOn((line) -> line.startsWith("Job 'job' cannot start on this instance"))
			.hasSize(1);
		this.simulation.advance(ofMinutes(2));
		assertThat(this.simulation.starts("job")).hasSizeGreaterThan(3);
	}

	@Test
	void runThatLostItsLockRecordsItsOutcomeIfItFinishesBeforeTheNextRunIsDue() {
		this.simulation.start(hangAndLoseTheLock(new Schedule.FixedRate(Duration.ofHours(1), Duration.ZERO)), HEALTHY);
		this.simulation.advance(ofMinutes(3));
		assertThat(this.simulation.record("job").run().outcome()).isEqualTo(Outcome.SUCCEEDED);
	}

	private Task hangAndLoseTheLock(Schedule schedule) {
		Task task = new Task("job", schedule,
				() -> (this.simulation.starts("job").size() == 1) ? ofMinutes(3) : Duration.ofMillis(50));
		Instance instance = this.simulation.start(task, HEALTHY);
		this.simulation.advance(ofSeconds(15));
		instance.scheduler.pause(ofSeconds(15));
		this.simulation.advance(ofSeconds(40));
		return task;
	}

}
