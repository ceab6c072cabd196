package io.submarine.tutorial;

import java.util.List;

import io.submarine.tutorial.Comparison.Measurement;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ComparisonTests {

	private static final RunCounts ALL_RUNS = new RunCounts(0, 0, 0, 0);

	private static final Measurement UNAFFECTED = outage(0);

	@Test
	void oneFailedRequestLogoutOrRepeatedRunIsAViolation() {
		Measurement library = new Measurement(new RequestCounts(100, 1, 0, 0, 1, 0, 0), 0, 0,
				new RunCounts(0, 1, 0, 0));
		assertThat(violations(library, UNAFFECTED)).containsExactly("Crash: 1 failed requests instead of 0",
				"Crash: 1 logouts instead of 0", "Crash: 1 repeated runs");
		assertThat(violations(library, library)).containsExactly("Crash: 1 repeated runs");
	}

	@Test
	void interruptedRequestsAndKilledRunsAreOnlyReported() {
		Measurement library = new Measurement(new RequestCounts(100, 0, 4, 0, 0, 0, 0), 0, 0,
				new RunCounts(0, 0, 0, 2));
		assertThat(violations(library, UNAFFECTED)).isEmpty();
		assertThat(Report.summary(List.of(new Comparison(Event.CRASH, library, UNAFFECTED))))
			.endsWith("| Crash | 2 killed | No effect |\n");
	}

	@Test
	void databaseRestartMayInterruptOnlyOneMoreRequestOfEachUser() {
		assertThat(new Comparison(Event.DATABASE_RESTART, interrupted(6), interrupted(2)).violations()).isEmpty();
		assertThat(new Comparison(Event.DATABASE_RESTART, interrupted(8), interrupted(2)).violations())
			.containsExactly("Database restart: 8 interrupted requests instead of 2");
	}

	private static Measurement interrupted(long requests) {
		return new Measurement(new RequestCounts(100, 0, requests, 0, 0, 0, 0), 0, 0, ALL_RUNS);
	}

	@Test
	void runThatIsRolledBackOnAHealthyInstanceIsAViolationUnlessTheDatabaseRestarts() {
		Measurement library = new Measurement(UNAFFECTED.requests(), 0, 0, new RunCounts(0, 0, 1, 0));
		assertThat(violations(library, UNAFFECTED))
			.containsExactly("Crash: 1 runs were rolled back on a healthy instance");
		Comparison restart = new Comparison(Event.DATABASE_RESTART, library, UNAFFECTED);
		assertThat(restart.violations()).isEmpty();
		assertThat(Report.summary(List.of(restart))).endsWith("| Database restart | 1 rolled back | No effect |\n");
	}

	@Test
	void outageThatTheAlternativeDoesNotHaveIsAViolation() {
		assertThat(violations(outage(1), UNAFFECTED)).hasSize(1);
	}

	@Test
	void slowerStartupIsToleratedOnFastAndSlowMachines() {
		assertThat(violations(outage(12), outage(6))).isEmpty();
		assertThat(violations(outage(70), outage(40))).isEmpty();
	}

	@Test
	void outageThatTheStartupDoesNotExplainIsAViolation() {
		Measurement library = new Measurement(outage(16).requests(), 12_000, 0, ALL_RUNS);
		assertThat(violations(library, outage(6)))
			.containsExactly("Crash: an outage of 16000 ms exceeds the limit of 15000 ms");
	}

	@Test
	void waitingForALeaseDuringTheStartupIsAViolation() {
		Measurement library = new Measurement(outage(60 + 9).requests(), 69_000, 9_000, ALL_RUNS);
		assertThat(violations(library, outage(60)))
			.containsExactly("Crash: readiness was delayed by 9000 ms during an outage");
	}

	@Test
	void missingMoreRunsThanTheAlternativeIsAViolationUnlessTheStartupExplainsIt() {
		assertThat(violations(missing(1, 0), UNAFFECTED)).containsExactly("Crash: 1 missed runs instead of 0");
		assertThat(violations(missing(3, 6), missing(2, 6))).isEmpty();
		assertThat(violations(missing(4, 6), missing(2, 6))).hasSize(1);
		assertThat(violations(missing(4, 7), missing(2, 6))).isEmpty();
	}

	@Test
	void brokenAlternativeCannotMakeTheTestPass() {
		Measurement broken = new Measurement(new RequestCounts(50, 50, 0, 0, 0, 0, 0), 0, 0, ALL_RUNS);
		assertThat(violations(broken, broken)).hasSize(1);
	}

	private static Measurement missing(long runs, long outageSeconds) {
		return new Measurement(outage(outageSeconds).requests(), outageSeconds * 1000, 0, new RunCounts(runs, 0, 0, 0));
	}

	private static Measurement outage(long seconds) {
		return new Measurement(new RequestCounts(100, 0, 0, seconds * 8, 0, seconds * 1000, 0), seconds * 1000, 0,
				ALL_RUNS);
	}

	private static List<String> violations(Measurement library, Measurement alternative) {
		return new Comparison(Event.CRASH, library, alternative).violations();
	}

}
