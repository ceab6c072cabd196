package io.submarine.cluster.integration.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

import io.submarine.cluster.integration.history.Violation.Rule;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares the linearizability checker with a brute-force search over all orderings of
 * the calls.
 */
class HistoryCheckerBruteForceTests {

	private static final int HISTORIES = 10_000;

	private static final int LONGEST = 6;

	@Test
	void linearizabilityCheckerAgreesWithBruteForceOnRandomHistories() {
		long seed = System.nanoTime();
		Random random = new Random(seed);
		int linearizable = 0;
		for (int i = 0; i < HISTORIES; i++) {
			List<Call> calls = history(random);
			boolean possible = canFollow(new ArrayList<>(calls), null, 0);
			List<Violation> violations = HistoryChecker.check(calls)
				.stream()
				.filter((violation) -> violation.rule() != Rule.NO_LAST_READ)
				.toList();
			assertThat(violations.isEmpty()).as("seed %s, history %s: %s %s", seed, i, calls, violations)
				.isEqualTo(possible);
			linearizable += possible ? 1 : 0;
		}
		assertThat(linearizable).as("seed %s: both kinds of history were met", seed)
			.isBetween(HISTORIES / 50, HISTORIES * 49 / 50);
	}

	/**
	 * Generates a history of writes and of reads of the written values, with random start
	 * and end times.
	 */
	private static List<Call> history(Random random) {
		List<Call> calls = new ArrayList<>();
		int writes = 1 + random.nextInt(3);
		for (int i = 0; i < writes; i++) {
			long begin = random.nextInt(12);
			long end = begin + random.nextInt(6);
			boolean unknown = random.nextInt(3) == 0;
			calls.add(new Call(unknown ? Call.Kind.UNKNOWN : Call.Kind.WRITTEN, "key", "v" + i,
					unknown ? 0 : 1 + random.nextInt(writes), begin, end, expected(random, writes)));
		}
		while (calls.size() < LONGEST && random.nextInt(4) > 0) {
			Call write = calls.get(random.nextInt(writes));
			long version = write.isFact() ? write.version() : random.nextInt(writes + 1);
			long begin = random.nextInt(14);
			calls.add(new Call(Call.Kind.READ, "key", (version > 0) ? write.value() : null, version, begin,
					begin + random.nextInt(6), expected(random, writes)));
		}
		return calls;
	}

	/** Makes every fourth call a compare-and-set, which has failed if it is a read. */
	private static long expected(Random random, int writes) {
		return (random.nextInt(4) == 0) ? random.nextInt(writes) : Call.ANY;
	}

	/**
	 * Returns whether the remaining calls can be applied to the given state in a sequence
	 * that respects their real-time order.
	 */
	private static boolean canFollow(List<Call> left, @Nullable String value, long version) {
		if (left.stream().allMatch((call) -> call.kind() == Call.Kind.UNKNOWN)) {
			return true;
		}
		for (Call call : left) {
			if (left.stream().noneMatch((other) -> isBefore(other, call)) && canBeNext(call, value, version)) {
				List<Call> rest = new ArrayList<>(left);
				rest.remove(call);
				boolean write = call.kind() != Call.Kind.READ;
				if (canFollow(rest, write ? call.value() : value, write ? version + 1 : version)) {
					return true;
				}
			}
		}
		return false;
	}

	private static boolean isBefore(Call one, Call other) {
		return one.kind() != Call.Kind.UNKNOWN && one.end() < other.begin();
	}

	private static boolean canBeNext(Call call, @Nullable String value, long version) {
		boolean allowed = !call.isConditional() || call.expected() == version;
		return switch (call.kind()) {
			case UNKNOWN -> allowed;
			case WRITTEN -> allowed && call.version() == version + 1;
			case READ -> call.version() == version && call.expected() != version && Objects.equals(call.value(), value);
			default -> throw new IllegalStateException();
		};
	}

}
