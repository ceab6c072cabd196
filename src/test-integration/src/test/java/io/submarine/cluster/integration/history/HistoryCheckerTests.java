package io.submarine.cluster.integration.history;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.history.Violation.Rule;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class HistoryCheckerTests {

	private final List<Call> calls = new ArrayList<>();

	@Test
	void sequentialWritesAndReadsAreLinearizable() {
		written("a", 1, 0, 1);
		read("a", 1, 2, 3);
		written("b", 2, 4, 5);
		read("b", 2, 6, 7);
		assertThat(rules()).isEmpty();
	}

	@Test
	void concurrentWritesMayBeAppliedInEitherOrder() {
		written("a", 2, 0, 10);
		written("b", 1, 0, 10);
		read("b", 1, 5, 9);
		read("a", 2, 11, 12);
		assertThat(rules()).isEmpty();
	}

	@Test
	void writeWithAnUnknownOutcomeMayBeAppliedLateOrNever() {
		unknown("never", 0, 1);
		unknown("late", 0, 1);
		written("a", 1, 2, 3);
		written("b", 3, 4, 5);
		read("b", 3, 6, 7);
		assertThat(rules()).isEmpty();
	}

	@Test
	void eachKeyIsCheckedIndependently() {
		written("a", 1, 0, 1);
		read("a", 1, 2, 3);
		this.calls.add(new Call(Call.Kind.WRITTEN, "other", "b", 1, 4, 5));
		assertThat(rules()).containsExactly(Rule.NO_LAST_READ);
	}

	@Test
	void lostWriteIsDetected() {
		written("a", 1, 0, 1);
		written("b", 2, 2, 3);
		read("a", 1, 4, 5);
		assertThat(rules()).containsExactly(Rule.LOST_WRITE);
	}

	@Test
	void missingEntryAfterAnAcknowledgedWriteIsDetectedAsALostWrite() {
		written("a", 1, 0, 1);
		this.calls.add(new Call(Call.Kind.READ, "key", null, 0, 2, 3));
		assertThat(rules()).containsExactly(Rule.LOST_WRITE);
	}

	@Test
	void twoWritesWithTheSameVersionAreDetected() {
		written("a", 1, 0, 1);
		written("b", 1, 2, 3);
		read("b", 1, 4, 5);
		assertThat(rules()).containsOnly(Rule.TWO_VALUES, Rule.WRITE_OUT_OF_ORDER);
	}

	@Test
	void duplicatedWriteIsDetectedWhenAReadReturnsItsValueAtAnotherVersion() {
		written("a", 1, 0, 1);
		read("a", 2, 2, 3);
		assertThat(rules()).containsExactly(Rule.DOUBLED_WRITE);
	}

	@Test
	void duplicatedWriteIsDetectedWhenAWatchSeesItsValueAtAnotherVersion() {
		written("a", 2, 0, 5);
		watched("a", 1, 3);
		read("a", 2, 6, 7);
		assertThat(rules()).containsExactly(Rule.DOUBLED_WRITE);
	}

	@Test
	void skippedVersionWithoutAMatchingWriteIsDetected() {
		written("a", 1, 0, 1);
		written("b", 3, 2, 3);
		read("b", 3, 4, 5);
		assertThat(rules()).containsExactly(Rule.VERSION_OF_NO_WRITE);
	}

	@Test
	void writeWithAnUnknownOutcomeCannotAccountForAVersionSkippedBeforeItStarted() {
		written("a", 2, 0, 1);
		unknown("late", 2, 3);
		read("a", 2, 4, 5);
		assertThat(rules()).containsExactly(Rule.VERSION_OF_NO_WRITE);
	}

	@Test
	void writeWithAnUnknownOutcomeAccountsForAtMostOneSkippedVersion() {
		unknown("u", 0, 1);
		written("a", 3, 2, 3);
		read("a", 3, 4, 5);
		assertThat(rules()).containsExactly(Rule.VERSION_OF_NO_WRITE);
	}

	@Test
	void staleReadIsDetected() {
		written("a", 1, 0, 1);
		written("b", 2, 2, 6);
		read("b", 2, 3, 4);
		read("a", 1, 5, 6);
		read("b", 2, 7, 8);
		assertThat(rules()).containsExactly(Rule.STALE_READ);
	}

	@Test
	void readOlderThanAnEarlierWatchEventIsDetectedAsStale() {
		written("a", 1, 0, 1);
		written("b", 2, 2, 9);
		watched("b", 2, 3);
		read("a", 1, 4, 5);
		read("b", 2, 10, 11);
		assertThat(rules()).containsExactly(Rule.STALE_READ);
	}

	@Test
	void writeWithAnUnknownOutcomeAndALowerVersionThanAnEarlierWriteIsDetected() {
		written("a", 2, 0, 1);
		unknown("u", 2, 3);
		watched("u", 1, 4);
		read("a", 2, 5, 6);
		assertThat(rules()).containsExactly(Rule.WRITE_OUT_OF_ORDER);
	}

	@Test
	void readOfAValueThatWasNeverWrittenIsDetected() {
		read("ghost", 1, 0, 1);
		assertThat(rules()).containsExactly(Rule.NEVER_WRITTEN);
	}

	@Test
	void valueReadBeforeItsWriteStartedIsDetected() {
		read("a", 1, 0, 1);
		written("a", 1, 2, 3);
		read("a", 1, 4, 5);
		assertThat(rules()).contains(Rule.NEVER_WRITTEN);
	}

	@Test
	void rejectedWriteThatWasAppliedIsDetected() {
		this.calls.add(new Call(Call.Kind.REFUSED, "key", "a", 0, 0, 1));
		read("a", 1, 2, 3);
		assertThat(rules()).containsExactly(Rule.REFUSED_WRITE_DONE);
	}

	@Test
	void historyWithoutAReadAfterTheLastWriteIsRejected() {
		read("a", 1, 1, 2);
		written("a", 1, 0, 3);
		assertThat(rules()).containsExactly(Rule.NO_LAST_READ);
	}

	@Test
	void twoSuccessfulCompareAndSetsOfOneVersionAreDetected() {
		conditional(Call.Kind.WRITTEN, "a", 1, 0);
		conditional(Call.Kind.WRITTEN, "b", 2, 0);
		read("b", 2, 2, 3);
		assertThat(rules()).containsOnly(Rule.CONDITION_IGNORED);
	}

	@Test
	void ignoredConditionOfAWriteWithAnUnknownOutcomeIsDetected() {
		conditional(Call.Kind.UNKNOWN, "a", 0, 5);
		read("a", 1, 2, 3);
		assertThat(rules()).containsExactly(Rule.CONDITION_IGNORED);
	}

	@Test
	void compareAndSetThatFailsAtTheExpectedVersionIsDetected() {
		conditional(Call.Kind.READ, null, 0, 0);
		assertThat(rules()).containsExactly(Rule.CONDITION_WAS_MET);
	}

	@Test
	void compareAndSetWithAnUnknownOutcomeAccountsOnlyForTheVersionAfterTheExpectedOne() {
		conditional(Call.Kind.UNKNOWN, "u", 0, 1);
		written("a", 2, 2, 3);
		read("a", 2, 4, 5);
		assertThat(rules()).containsExactly(Rule.VERSION_OF_NO_WRITE);
		conditional(Call.Kind.UNKNOWN, "v", 0, 0);
		assertThat(rules()).isEmpty();
	}

	private void conditional(Call.Kind kind, String value, long version, long expected) {
		this.calls.add(new Call(kind, "key", value, version, 0, 1, expected));
	}

	private void written(String value, long version, long begin, long end) {
		this.calls.add(new Call(Call.Kind.WRITTEN, "key", value, version, begin, end));
	}

	private void unknown(String value, long begin, long end) {
		this.calls.add(new Call(Call.Kind.UNKNOWN, "key", value, 0, begin, end));
	}

	private void read(String value, long version, long begin, long end) {
		this.calls.add(new Call(Call.Kind.READ, "key", value, version, begin, end));
	}

	private void watched(String value, long version, long end) {
		this.calls.add(new Call(Call.Kind.WATCHED, "key", value, version, Long.MIN_VALUE, end));
	}

	private List<Rule> rules() {
		return HistoryChecker.check(this.calls).stream().map(Violation::rule).toList();
	}

}
