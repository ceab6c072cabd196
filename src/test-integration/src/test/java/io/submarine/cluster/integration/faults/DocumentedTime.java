package io.submarine.cluster.integration.faults;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The times that the table of failures in {@code docs/guarantees.md} states. A test may
 * exceed one only by a margin, which the measured processes need for their work. The
 * documented times come from timers, so the margins do not grow with them.
 */
enum DocumentedTime {

	/** Until the locks of a crashed, frozen or disconnected instance expire. */
	EXPIRY(Duration.ofSeconds(9), Duration.ofMillis(500)),

	/** Until a job runs again after the crash of the instance that was running it. */
	NEXT_RUN(Duration.ofSeconds(9), Duration.ofSeconds(1)),

	/** Until the successor takes over from an instance that has shut down gracefully. */
	HANDOVER(Duration.ZERO, Duration.ofSeconds(1)),

	/** Until writes continue after the crash of the Raft leader. */
	ELECTION(Duration.ofSeconds(1), Duration.ofMillis(400)),

	/** Until writes continue without a Raft leader that is running, but cannot work. */
	DEGRADED_LEADER(Duration.ofSeconds(9), Duration.ofSeconds(1)),

	/** Until writes continue after a quorum has returned. */
	RETURN_OF_QUORUM(Duration.ofSeconds(4), Duration.ofSeconds(1));

	private final Duration time;

	private final Duration margin;

	DocumentedTime(Duration time, Duration marginOnIdleMachine) {
		this.time = time;
		// The short form shares the machine with other tests.
		this.margin = FaultForm.choose(Duration.ofSeconds(4), marginOnIdleMachine);
	}

	/** Asserts that two readings of {@link System#nanoTime()} keep this time. */
	void assertKept(String what, long from, long to) {
		Duration taken = Duration.ofNanos(to - from);
		System.out.println("Measured: " + what + " " + taken.toMillis() + " ms");
		assertThat(taken).as("%s (documented: %s, margin: %s)", what, this.time, this.margin)
			.isBetween(Duration.ZERO, this.time.plus(this.margin));
	}

}
