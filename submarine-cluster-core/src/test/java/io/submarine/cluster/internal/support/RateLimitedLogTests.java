package io.submarine.cluster.internal.support;

import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class RateLimitedLogTests {

	private long seconds;

	private final RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(RateLimitedLogTests.class), 1,
			() -> TimeUnit.SECONDS.toNanos(this.seconds));

	@Test
	void continuouslyRepeatedWarningIsLoggedOnlyOnce(CapturedOutput output) {
		for (; this.seconds < 3600; this.seconds++) {
			this.log.warn("failure of a");
			this.log.warn("failure of b");
		}
		assertThat(output).containsOnlyOnce("failure of a").containsOnlyOnce("failure of b");
	}

	@Test
	void sameWarningIsLoggedAgainAfterAQuietPeriod(CapturedOutput output) {
		this.log.warn("failure of a");
		this.seconds += 600;
		this.log.warn("failure of a");
		assertThat(output.getOut().lines()).filteredOn((line) -> line.contains("failure of a")).hasSize(2);
	}

	@Test
	void distinctWarningsAreLimitedToOnePerMinute(CapturedOutput output) {
		for (; this.seconds < 180; this.seconds++) {
			this.log.warn("failure of " + this.seconds);
		}
		assertThat(output.getOut().lines()).filteredOn((line) -> line.contains("failure of")).hasSize(3);
	}

	@Test
	void higherLimitLetsSeveralCausesThrough(CapturedOutput output) {
		RateLimitedLog several = new RateLimitedLog(LoggerFactory.getLogger(RateLimitedLogTests.class), 2, () -> 0);
		List.of("failure of a", "failure of a", "failure of b", "failure of c").forEach(several::warn);
		assertThat(output).containsOnlyOnce("failure of a").contains("failure of b").doesNotContain("failure of c");
	}

}
