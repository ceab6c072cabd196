package io.submarine.cluster.benchmark.run;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class RatioTests {

	@Test
	void dividesTheFiguresOfEachRoundAndNotTheirMedians() {
		assertThat(Ratio.of(new double[] { 20, 200, 100 }, new double[] { 10, 100, 200 }))
			.isEqualTo(new Ratio(2, 0.5, 2));
	}

	@Test
	void medianOfAnEvenNumberOfRoundsIgnoresAnOutlier() {
		assertThat(Ratio.of(new double[] { 90, 1, 3, 2 }, new double[] { 1, 1, 1, 1 }).format())
			.isEqualTo("2.50 (1.00 to 90.00)");
	}

	@Test
	void smallRatioKeepsTwoDigits() {
		assertThat(new Ratio(0.054, 0.041, 0.1).format()).isEqualTo("0.054 (0.041 to 0.100)");
	}

	@Test
	void missingRoundIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> Ratio.of(new double[] { 1 }, new double[] { 1, 2 }));
	}

}
