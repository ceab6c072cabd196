package io.submarine.cluster.internal.member;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@ExtendWith(OutputCaptureExtension.class)
class HeartbeatSettingsTests extends RegistrationFixture {

	@Test
	void zeroDurationsAndATimeoutNotAboveTheIntervalAreRejected() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new HeartbeatSettings(Duration.ofSeconds(3), Duration.ofSeconds(3), LIMIT))
			.withMessageContaining(
					"heartbeat-timeout (PT3S) must be greater than submarine.cluster.heartbeat-interval (PT3S)");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new HeartbeatSettings(Duration.ZERO, Duration.ofSeconds(3), LIMIT))
			.withMessageContaining("heartbeat-interval");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new HeartbeatSettings(Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ZERO))
			.withMessageContaining("operation-timeout");
		assertThat(HeartbeatSettings.DEFAULT.warning()).isNull();
	}

	@Test
	void heartbeatsAreAlignedTo100MillisecondWallClockBoundaries() {
		for (long now = 0; now < 250; now += 7) {
			long next = now + Duration.ofNanos(HeartbeatSettings.DEFAULT.nanosToNextHeartbeat(now)).toMillis();
			assertThat(next % 100).isZero();
			assertThat(next - now).isBetween(2901L, 3000L);
		}
	}

	@Test
	void timeoutShorterThanThreeHeartbeatIntervalsLogsAWarning(CapturedOutput output) {
		MemberRegistration registration = new MemberRegistration(this.client, this::fields,
				new HeartbeatSettings(Duration.ofSeconds(3), Duration.ofSeconds(8), LIMIT), NO_USAGE,
				(lease, replaced) -> {
				});
		this.all.add(registration);
		started(registration);
		assertThat(output)
			.contains("heartbeat-timeout (PT8S) is less than three times submarine.cluster.heartbeat-interval (PT3S)");
	}

}
