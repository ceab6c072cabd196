package io.submarine.tutorial;

import java.util.ArrayList;
import java.util.List;

/** The results of both sides for one event, and the verdict on them. */
record Comparison(Event event, Measurement library, Measurement alternative) {

	private static final long OUTAGE_TOLERANCE_MILLIS = 20_000;

	/**
	 * Detects a wait of 36 seconds for a takeover even on a slow machine, where the
	 * outage limit is too generous for that.
	 */
	private static final long READINESS_TOLERANCE_MILLIS = 30_000;

	/** Returns the reasons for which the test fails. */
	List<String> violations() {
		RequestCounts ours = this.library.requests();
		RequestCounts theirs = this.alternative.requests();
		List<String> violations = new ArrayList<>();
		if (ours.succeeded() == 0 || theirs.succeeded() <= 10 * (theirs.failed() + theirs.logouts())) {
			violations.add("too few requests succeeded for a comparison");
		}
		if (ours.failed() > theirs.failed()) {
			violations.add("%s failed requests instead of %s".formatted(ours.failed(), theirs.failed()));
		}
		if (ours.logouts() > theirs.logouts()) {
			violations.add("%s logouts instead of %s".formatted(ours.logouts(), theirs.logouts()));
		}
		if (ours.unrouted() > 0 && theirs.unrouted() == 0) {
			violations.add("%s requests found no ready replica, although the alternative had no outage"
				.formatted(ours.unrouted()));
		}
		else if (ours.longestOutageMillis() > outageLimit()) {
			violations.add("an outage of %s ms exceeds the limit of %s ms".formatted(ours.longestOutageMillis(),
					outageLimit()));
		}
		long delay = this.library.millisAfterBeans() - this.alternative.millisAfterBeans();
		if (ours.unrouted() > 0 && delay > READINESS_TOLERANCE_MILLIS) {
			violations.add("readiness was delayed by %s ms during an outage".formatted(delay));
		}
		if (this.library.runs().repeated() > 0) {
			violations.add("%s repeated runs".formatted(this.library.runs().repeated()));
		}
		// A restart of the database aborts whichever transactions are open at that
		// moment.
		long rolledBack = this.library.runs().rolledBackOnHealthy();
		if (rolledBack > 0 && this.event != Event.DATABASE_RESTART) {
			violations.add("%s runs were rolled back on a healthy instance".formatted(rolledBack));
		}
		return violations.stream().map((violation) -> this.event.title + ": " + violation).toList();
	}

	/**
	 * Returns the longest acceptable outage. The library lengthens startup with fixed
	 * waits, which the tolerance covers, and with work that takes longer on a slow
	 * machine, which the alternative's startup time covers.
	 */
	private long outageLimit() {
		return this.alternative.requests().longestOutageMillis() + OUTAGE_TOLERANCE_MILLIS
				+ this.alternative.millisUntilReady();
	}

	/**
	 * The results of one side. The time until ready is that of the slowest new pod, or
	 * zero without one. The time after beans is the part of it that follows the creation
	 * of all beans.
	 */
	record Measurement(RequestCounts requests, long millisUntilReady, long millisAfterBeans, RunCounts runs) {
	}

}
