package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Supplier;

/**
 * The result of a rule: either the server may proceed, or it has to wait for a
 * {@link Reason}. Rules never see the text that operators read, which {@link Messages}
 * derives from the decision. Changing a message therefore cannot change the protocol.
 */
sealed interface Decision {

	static Decision proceed() {
		return new Proceed();
	}

	/**
	 * Combines independent decisions. The result proceeds only if all of them proceed.
	 */
	static Decision all(List<Decision> decisions) {
		List<Decision> waits = decisions.stream().filter(Wait.class::isInstance).toList();
		if (waits.size() > 1) {
			return new Wait(Reason.SEVERAL, waits);
		}
		return waits.isEmpty() ? proceed() : waits.get(0);
	}

	default boolean proceeds() {
		return this instanceof Proceed;
	}

	/**
	 * Returns whether all reasons in this decision are {@linkplain Reason#isRoutine()
	 * routine}.
	 */
	default boolean isRoutine() {
		return !(this instanceof Wait wait) || (wait.reason().isRoutine() && wait.details()
			.stream()
			.allMatch((detail) -> !(detail instanceof Decision nested) || nested.isRoutine()));
	}

	/**
	 * Returns this decision if it is to wait, and applies the next rule otherwise.
	 */
	default Decision then(Supplier<Decision> next) {
		return proceeds() ? next.get() : this;
	}

	record Proceed() implements Decision {
	}

	/**
	 * The decision to wait.
	 *
	 * @param details the servers and values that the message for the reason names
	 */
	record Wait(Reason reason, List<?> details) implements Decision {
	}

}
