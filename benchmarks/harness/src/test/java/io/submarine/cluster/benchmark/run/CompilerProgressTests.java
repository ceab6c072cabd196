package io.submarine.cluster.benchmark.run;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CompilerProgressTests {

	private final CompilerProgress progress = new CompilerProgress();

	@Test
	void pauseBetweenTwoBurstsIsNotTheEnd() {
		assertThat(finishedAfter(10_000, 80)).isFalse();
		assertThat(finishedAfter(10_000, 1)).isFalse();
		assertThat(finishedAfter(10_000, 10)).isFalse();
		assertThat(finishedAfter(10_000, 2)).isFalse();
		assertThat(finishedAfter(10_000, 2)).isTrue();
	}

	@Test
	void compilersThatHaveNotBegunHaveNotFinished() {
		assertThat(finishedAfter(2_000, 0)).isFalse();
		assertThat(finishedAfter(2_000, 0)).isFalse();
		assertThat(finishedAfter(2_000, 0)).isFalse();
		assertThat(finishedAfter(2_000, 0)).isTrue();
	}

	private boolean finishedAfter(int calls, long percentOfCore) {
		this.progress.add(new Turn(calls, 100, 1, 1, new Usage(100, percentOfCore, 0, 0), 0, Traffic.NONE));
		return this.progress.isFinished();
	}

}
