package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.protocol.Plan;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class PlannerTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					0 0 2 * * *    | Europe/Berlin       | 2030-03-30T12:00Z | 2030-03-31T01:00Z 2030-04-01T00:00Z
					0 30 2 * * *   | Europe/Berlin       | 2030-10-26T12:00Z | 2030-10-27T00:30Z 2030-10-28T01:30Z
					0 0,30 2 * * * | Europe/Berlin       | 2030-03-30T12:00Z | 2030-03-31T01:00Z 2030-04-01T00:00Z
					0 30 * * * *   | Europe/Berlin       | 2030-10-27T00:00Z | 2030-10-27T00:30Z 2030-10-27T01:30Z 2030-10-27T02:30Z
					@hourly        | Europe/Berlin       | 2030-10-26T23:30Z | 2030-10-27T00:00Z 2030-10-27T01:00Z 2030-10-27T02:00Z
					0 0 * * * *    | Australia/Lord_Howe | 2030-04-06T13:30Z | 2030-04-06T14:00Z 2030-04-06T15:30Z 2030-04-06T16:30Z
					@daily         | America/Santiago    | 2024-09-07T12:00Z | 2024-09-08T04:00Z 2024-09-09T03:00Z
					0 30 23 * * *  | America/Santiago    | 2024-04-06T12:00Z | 2024-04-07T02:30Z 2024-04-08T03:30Z
					@monthly       | Asia/Tokyo          | 2030-01-15T00:00Z | 2030-01-31T15:00Z 2030-02-28T15:00Z
					""")
	void scheduledTimesAroundTransitions(String cron, String zone, String from, String expected) {
		Planner planner = planner(cron, zone);
		long time = millis(from);
		for (String each : Pattern.compile(" ").splitAsStream(expected).toList()) {
			time = planner.after(time);
			assertThat(Instant.ofEpochMilli(time)).isEqualTo(Instant.ofEpochMilli(millis(each)));
		}
	}

	@Test
	void dateThatDoesNotExistIsNeverDue() {
		assertThat(planner("0 0 0 30 2 *", "UTC").plan(Plan.getDefaultInstance(), millis("2030-01-01T00:00Z"), 0, 0))
			.isEqualTo(Plan.newBuilder().setNextMillis(TaskKeys.NEVER).build());
	}

	@Test
	void countOfMissedRunsIsLimited() {
		long now = millis("2030-01-01T00:00Z");
		Plan plan = planner("* * * * * *", "UTC").plan(Plan.getDefaultInstance(), now + 999, now, 0);
		assertThat(List.of(plan.getUntilMillis(), plan.getNextMillis())).containsExactly(now, now + 1_000);
		assertThat(plan.getMissed()).isEqualTo(Planner.MAX_COUNT);
	}

	@Test
	void plansAgreeWithAnEnumerationAndADailyJobRunsOnceADay() {
		Seeds.forEach(Seeds.count(300), (seed) -> {
			Random random = new Random(seed);
			String zone = List.of("Europe/Berlin", "Australia/Lord_Howe", "America/Santiago", "America/Havana")
				.get(random.nextInt(4));
			long transition = ZoneId.of(zone)
				.getRules()
				.nextTransition(Instant.ofEpochSecond(1_700_000_000L + random.nextInt(200_000_000)))
				.toEpochSecond() * 1_000;
			boolean daily = random.nextBoolean();
			String cron = "0 " + 15 * random.nextInt(4)
					+ (daily ? " " + (23 + random.nextInt(5)) % 24 : " */" + (1 + random.nextInt(3))) + " * * *";
			Planner planner = planner(cron, zone);
			long covered = transition - random.nextInt(200_000_000);
			long now = transition + random.nextInt(200_000_000);
			Plan.Builder expected = Plan.newBuilder().setCoveredMillis(covered).setUntilMillis(covered);
			Plan offer = expected.build();
			long next = planner.after(covered);
			while (next <= now) {
				expected.setMissed(expected.getMissed() + (expected.getRun() ? 1 : 0))
					.setRun(true)
					.setUntilMillis(next);
				next = planner.after(next);
				assertThat(Duration.ofMillis(next - expected.getUntilMillis())).as("seed %s", seed)
					.isBetween(Duration.ofMinutes(daily ? 23 * 60 : 30), Duration.ofHours(daily ? 25 : 6));
			}
			assertThat(planner.plan(offer, now, covered, 0)).as("seed %s", seed)
				.isEqualTo(expected.setNextMillis(next).build());
		});
	}

	private static Planner planner(String cron, String zone) {
		return new Planner(Schedules.cron(cron, ZoneId.of(zone)));
	}

	private static long millis(String time) {
		return OffsetDateTime.parse(time).toInstant().toEpochMilli();
	}

}
