package io.submarine.cluster;

import java.util.function.Consumer;

import io.submarine.cluster.NotAppliedException.Reason;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.api.ThrowableAssertAlternative;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Asserts that a write was not applied for the expected reason. */
public final class NotApplied {

	private NotApplied() {
	}

	public static Consumer<Throwable> notApplied(Reason reason) {
		return (failure) -> assertThat(failure).isInstanceOfSatisfying(NotAppliedException.class,
				(ex) -> assertThat(ex.reason()).as(ex.getMessage()).isEqualTo(reason));
	}

	public static Expectation assertThatNotApplied(Reason reason) {
		return (call) -> assertThatExceptionOfType(NotAppliedException.class).isThrownBy(call)
			.satisfies(notApplied(reason));
	}

	/**
	 * The step of the fluent assertion that accepts the call that is expected to fail.
	 */
	public interface Expectation {

		ThrowableAssertAlternative<NotAppliedException> isThrownBy(ThrowingCallable call);

	}

}
