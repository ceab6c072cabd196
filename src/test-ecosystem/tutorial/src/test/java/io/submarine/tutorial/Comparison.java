package io.submarine.tutorial;

import java.util.ArrayList;
import java.util.List;

import io.submarine.tutorial.additions.RecordedWork;

/** The results of both sides for one event, and the verdict on them. */
record Comparison(Event event, Measurement library, Measurement alternative) {

	/** Covers the intervals of the readiness probes and of the requests. */
	private static final long OUTAGE_TOLERANCE_MILLIS = 3_000;

	/**
	 * Limits the part of the startup in which the library could wait for another instance
	 * or for its lease. The rest is work, which takes longer on a slow machine.
	 */
	private static final long READINESS_TOLERANCE_MILLIS = 8_000;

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
		// By chance, each user can have one request on a connection that the restart
		// ends.
		if (this.event == Event.DATABASE_RESTART && ours.interrupted() > theirs.interrupted() + Traffic.USERS) {
			violations.add("%s interrupted requests instead of %s".formatted(ours.interrupted(), theirs.interrupted()));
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
		if (this.library.runs().missed() > missedRunsLimit()) {
			violations.add("%s missed runs instead of %s".formatted(this.library.runs().missed(),
					this.alternative.runs().missed()));
		}
		// A restart of the database aborts whichever transactions are open at that
		// moment.
		long rolledBack = this.library.runs().rolledBackOnHealthy();
		if (rolledBack > 0 && this.event != Event.DATABASE_RESTART) {
			violations.add("%s runs were rolled back on a healthy instance".formatted(rolledBack));
		}
		return violations.stream().map((violation) -> this.event.title + ": " + violation).toList();
	}

	/** Returns the alternative's outage, extended by the library's longer startup. */
	private long outageLimit() {
		return this.alternative.requests().longestOutageMillis() + extraStartupMillis() + OUTAGE_TOLERANCE_MILLIS;
	}

	/**
	 * Returns the alternative's missed runs, and those that are due during the library's
	 * longer startup if no replica is ready. One more is allowed if the alternative has
	 * missed any, because the events of the two sides begin at different times.
	 */
	private long missedRunsLimit() {
		long missed = this.alternative.runs().missed();
		long startup = (this.library.requests().unrouted() > 0) ? extraStartupMillis() : 0;
		long period = RecordedWork.FREQUENT * 1000L;
		return missed + Math.min(missed, 1) + (startup + period - 1) / period;
	}

	private long extraStartupMillis() {
		return Math.max(0, this.library.millisUntilReady() - this.alternative.millisUntilReady());
	}

	/**
	 * The results of one side. The time until ready is that of the slowest new pod, or
	 * zero without one. The time after beans is the part of it that follows the creation
	 * of all beans.
	 */
	record Measurement(RequestCounts requests, long millisUntilReady, long millisAfterBeans, RunCounts runs) {
	}

}
