package io.submarine.tutorial;

import java.util.List;

import io.submarine.tutorial.RunCounts.Run;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RunCountsTests {

	@Test
	void countsDueTimesWithoutARunAsMissed() {
		assertThat(count(run(0, 1), run(200, 201), run(240, 241))).isEqualTo(new RunCounts(2, 0, 0, 0));
	}

	@Test
	void runThatIsDueDuringAnotherRunIsNotMissed() {
		assertThat(count(run(0, 130), run(180, 181)).missed()).isZero();
	}

	@Test
	void secondRunInAPeriodIsRepeated() {
		assertThat(count(run(0, 1), run(60, 61), run(100, 101)).repeated()).isOne();
	}

	@Test
	void caughtUpRunMayStartJustAfterTheNextRunBecameDue() {
		assertThat(count(run(0, 1), run(120, 121), run(122, 123))).isEqualTo(new RunCounts(0, 0, 0, 0));
	}

	@Test
	void missedRunDoesNotExcuseOverlappingLateOrFurtherRuns() {
		assertThat(count(run(0, 1), run(120, 122), run(121, 123)).repeated()).isOne();
		assertThat(count(run(0, 1), run(140, 141), run(150, 151)).repeated()).isOne();
		assertThat(count(run(0, 1), run(120, 121), run(122, 123), run(124, 125)).repeated()).isOne();
	}

	@Test
	void repetitionBelongsToTheTimeSpanOfTheSecondRun() {
		List<Run> runs = List.of(run(0, 1), run(60, 61), run(100, 101));
		assertThat(RunCounts.of(runs, 60_000, 0, 90_000).repeated()).isZero();
		assertThat(RunCounts.of(runs, 60_000, 90_000, 120_000).repeated()).isOne();
	}

	@Test
	void distinguishesRollbacksOnHealthyAndKilledInstances() {
		assertThat(count(new Run(0, 1, false, false))).isEqualTo(new RunCounts(0, 0, 1, 0));
		assertThat(count(new Run(0, 1, false, true))).isEqualTo(new RunCounts(0, 0, 0, 1));
		assertThat(count(new Run(0, 1, true, true))).isEqualTo(new RunCounts(0, 0, 0, 0));
	}

	private static Run run(long startSecond, long endSecond) {
		return new Run(startSecond * 1000, endSecond * 1000, true, false);
	}

	private static RunCounts count(Run... runs) {
		return RunCounts.of(List.of(runs), 60_000, 0, 300_000);
	}

}
