package io.submarine.cluster.job;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class JobScheduleTests {

	private static final Duration HOUR = Duration.ofHours(1);

	@Test
	void schedulesAreComparedByAllTheirValues() {
		assertThat(all()).isEqualTo(all()).hasSameHashCodeAs(all()).doesNotHaveDuplicates();
		assertThat(all()).extracting(JobSchedule::toString).doesNotHaveDuplicates();
	}

	private static List<JobSchedule> all() {
		return List.of(JobSchedule.cron("-"), JobSchedule.cron("@daily"), JobSchedule.cron("@daily", ZoneOffset.UTC),
				JobSchedule.fixedRate(HOUR), JobSchedule.fixedDelay(HOUR),
				JobSchedule.fixedDelay(HOUR).withInitialDelay(HOUR), JobSchedule.fixedRate(HOUR).repeatIfInterrupted());
	}

	@Test
	void invalidValuesAreRejectedWithTheValueAndTheRule() {
		assertThatIllegalArgumentException().isThrownBy(() -> JobSchedule.cron("0 2 * * *"))
			.withMessageContainingAll("0 2 * * *", "6 fields");
		assertThatIllegalArgumentException().isThrownBy(() -> JobSchedule.fixedRate(Duration.ZERO))
			.withMessageContainingAll("PT0S", "from 1 ms");
		assertThatIllegalArgumentException().isThrownBy(() -> JobSchedule.fixedDelay(Duration.ofDays(40_000)))
			.withMessageContaining("36500 days");
		assertThatIllegalArgumentException().isThrownBy(() -> JobSchedule.cron("0,".repeat(1_000) + "0 0 0 * * *"))
			.withMessageContaining("the limit is 1500");
		assertThatIllegalArgumentException().isThrownBy(() -> JobSchedule.cron("@daily").withInitialDelay(HOUR))
			.withMessageContaining("cannot have an initial delay");
		assertThatIllegalArgumentException().isThrownBy(() -> JobSchedule.cron("@daily").repeatIfInterrupted(11))
			.withMessageContainingAll("11", "from 1 to 10");
	}

}
