package io.submarine.cluster.benchmark.run;

import java.util.List;

import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.benchmark.run.TaskCluster.Run;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests the checks and the figures of a round, with made-up times. */
class TransactionRoundTests {

	/** Two transactions of half a second each, which follow each other. */
	private final TransactionRound round = new TransactionRound(1_000_000, "1_1000000_1500000  2_1500000_2000000");

	@Test
	void deferredWorkLowersTheRateOfRuns() {
		this.round.match(List.of(new Run(2, 3_500_000), new Run(1, 600_000)));

		assertThat(this.round.commitsPerSecond()).isEqualTo(2);
		assertThat(this.round.runsPerSecond()).isEqualTo(0.5);
		assertThat(this.round.backlog()).isEqualTo(1);
		assertThat(this.round.drainMillis()).isEqualTo(3_000);
	}

	@Test
	void delayOfTheStartExcludesTheTransaction() {
		this.round.match(List.of(new Run(1, 600_000), new Run(2, 400_000)));
		LatencyHistogram delays = new LatencyHistogram();
		this.round.addStartDelaysTo(delays);

		assertThat(delays.percentile(0.5)).isZero();
		assertThat(delays.percentile(1)).isBetween(100_000_000L, 104_000_000L);
	}

	@Test
	void repetitionDoesNotHideALostTask() {
		assertThatIllegalStateException().isThrownBy(() -> this.round.match(List.of(new Run(1, 0), new Run(1, 0))))
			.withMessageContaining("1 did not run, 1 runs were repetitions, and 0 tasks");
	}

	@Test
	void taskThatWasNotCommittedFailsTheRound() {
		assertThatIllegalStateException()
			.isThrownBy(() -> this.round.match(List.of(new Run(0, 0), new Run(1, 0), new Run(2, 0))))
			.withMessageContaining("0 did not run, 0 runs were repetitions, and 1 tasks");
	}

}
