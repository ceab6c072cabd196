package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests where a job runs after it has thrown an exception. */
class FailingJobTests {

	@AutoClose
	private final JobSimulation simulation = new JobSimulation(1);

	@Test
	void jobThatFailsOnOneInstanceMovesToAnotherWithoutLosingOrRepeatingARun() {
		run(2, failingOn("i1"));
		assertThat(instances()).hasSize(30).containsOnlyOnce("i1");
		assertThat(this.simulation.starts("job")).extracting(Start::planned).doesNotHaveDuplicates();
	}

	@Test
	void jobThatFailsOnTwoInstancesReachesTheThird() {
		run(3, failingOn("i1", "i2"));
		assertThat(instances()).hasSize(30).endsWith("i3");
	}

	@Test
	void jobThatFailsEverywhereMovesOnlyAfterTenFailures() {
		run(2, failingOn("i1", "i2"));
		assertThat(instances().subList(1, 11)).containsOnly("i2");
		assertThat(instances().subList(11, 21)).containsOnly("i1");
	}

	@Test
	void onlyInstanceDoesNotResign() {
		run(1, failingOn("i1"));
		assertThat(instances()).hasSize(30);
		assertThat(this.simulation.trace).noneMatch((line) -> line.contains("leaves its jobs"));
	}

	@Test
	void failureDoesNotRepeatAJobWithOnlyAnInitialDelay() {
		run(2, failingOn("i1"), new Task("once", new Schedule.Once(Duration.ZERO)));
		assertThat(this.simulation.starts("once")).hasSize(1);
	}

	@Test
	void jobsMoveOnlyAfterTheInitialDelaysOfTheOtherInstanceHaveElapsed() {
		Task[] tasks = { failingOn("i1"), new Task("delayed", new Schedule.FixedRate(ofSeconds(10), ofMinutes(2))) };
		run(1, tasks);
		int before = this.simulation.starts("delayed").size();
		run(1, tasks);
		assertThat(this.simulation.starts("delayed").size() - before).isBetween(30, 31);
		assertThat(instances()).endsWith("i2");
	}

	private Task failingOn(String... broken) {
		return new Task("job", JobSimulation.every(ofSeconds(10)), () -> {
			String instance = instances().get(instances().size() - 1);
			this.simulation.failure = List.of(broken).contains(instance) ? new IllegalStateException("no connection")
					: null;
			return Duration.ofMillis(50);
		});
	}

	private void run(int instances, Task... tasks) {
		for (int i = 0; i < instances; i++) {
			this.simulation.start(tasks);
			this.simulation.advance(ofSeconds(2));
		}
		this.simulation.advance(ofMinutes(5));
	}

	private List<String> instances() {
		return this.simulation.starts("job").stream().map(Start::instance).toList();
	}

}
