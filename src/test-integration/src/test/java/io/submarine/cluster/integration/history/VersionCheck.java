package io.submarine.cluster.integration.history;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.history.Violation.Rule;

/**
 * Checks that each write increments the version of a key by exactly one. A version that
 * no client observed must belong to a write with an unknown outcome that started early
 * enough, and whose condition allows that version.
 */
final class VersionCheck {

	private final List<Call> calls;

	private final FactCheck facts;

	VersionCheck(List<Call> calls, FactCheck facts) {
		this.calls = calls;
		this.facts = facts;
	}

	List<Violation> check() {
		List<Violation> violations = new ArrayList<>();
		long highest = this.calls.stream().mapToLong(Call::version).max().orElse(0);
		List<Call> unseen = this.calls.stream()
			.filter((call) -> call.kind() == Call.Kind.UNKNOWN && this.facts.versionOf(call) == 0)
			.toList();
		List<Long> begins = unseen.stream().filter((call) -> !call.isConditional()).map(Call::begin).sorted().toList();
		int used = 0;
		for (long version = 1; version < highest; version++) {
			if (!this.facts.isKnown(version) && !hasConditionalWrite(unseen, version)) {
				// Deadlines never decrease with the version, so it is always best to
				// assign the earliest unused write.
				if (used == begins.size() || begins.get(used) > deadline(version)) {
					violations.add(new Violation(Rule.VERSION_OF_NO_WRITE,
							"version %s of '%s'".formatted(version, this.calls.get(0).key())));
				}
				else {
					used++;
				}
			}
		}
		return violations;
	}

	/** Such a write can explain no other version, so it is always best to assign it. */
	private boolean hasConditionalWrite(List<Call> unseen, long version) {
		return unseen.stream().anyMatch((call) -> call.expected() == version - 1 && call.begin() <= deadline(version));
	}

	/**
	 * Returns the time by which the version must have been written, which is when a newer
	 * version was first observed.
	 */
	private long deadline(long version) {
		return this.calls.stream().filter((call) -> call.version() > version).mapToLong(Call::end).min().orElseThrow();
	}

}
