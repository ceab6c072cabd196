package io.submarine.cluster.integration.faults;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The times that the table of failures in {@code docs/guarantees.md} states. A test may
 * exceed one only by the {@link #MARGIN}.
 */
enum DocumentedTime {

	/** Until the locks and runs of a crashed, frozen or disconnected instance expire. */
	EXPIRY(Duration.ofSeconds(9)),

	/** Until the successor takes over from an instance that has shut down gracefully. */
	HANDOVER(Duration.ZERO),

	/** Until writes continue after the crash of the Raft leader. */
	ELECTION(Duration.ofSeconds(1)),

	/** Until writes continue without a Raft leader that is running, but cannot work. */
	DEGRADED_LEADER(Duration.ofSeconds(9)),

	/** Until writes continue after a quorum has returned. */
	RETURN_OF_QUORUM(Duration.ofSeconds(4));

	/**
	 * The time that the measured processes may need for their work and lose while they
	 * wait for a core. The short form shares the machine with other tests. The documented
	 * times come from timers, so the margin does not grow with them.
	 */
	static final Duration MARGIN = FaultForm.choose(Duration.ofSeconds(4), Duration.ofSeconds(1));

	private final Duration time;

	DocumentedTime(Duration time) {
		this.time = time;
	}

	/** Asserts that two readings of {@link System#nanoTime()} keep this time. */
	void assertKept(String what, long from, long to) {
		Duration taken = Duration.ofNanos(to - from);
		System.out.println("Measured: " + what + " " + taken.toMillis() + " ms");
		assertThat(taken).as("%s (documented: %s, margin: %s)", what, this.time, MARGIN)
			.isBetween(Duration.ZERO, this.time.plus(MARGIN));
	}

}
