package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The result of a rule: either the server may proceed, or it has to wait for a
 * {@code Reason}.
 *
 * @param message the explanation for operators, which is empty if the server may proceed
 * @param isRoutine whether an ordinary startup, rolling update or shutdown passes through
 * this wait, which then ends without an operator
 */
record Decision(String message, boolean isRoutine) {

	static final Decision PROCEED = new Decision("", true);

	/**
	 * Combines independent decisions. The result proceeds only if all of them proceed.
	 */
	static Decision all(List<Decision> decisions) {
		List<Decision> waits = decisions.stream().filter((decision) -> !decision.proceeds()).toList();
		return new Decision(waits.stream().map(Decision::message).collect(Collectors.joining(". ")),
				waits.stream().allMatch(Decision::isRoutine));
	}

	boolean proceeds() {
		return this.message.isEmpty();
	}

	/**
	 * Returns this decision if it is to wait, and applies the next rule otherwise.
	 */
	Decision then(Supplier<Decision> next) {
		return proceeds() ? next.get() : this;
	}

}
