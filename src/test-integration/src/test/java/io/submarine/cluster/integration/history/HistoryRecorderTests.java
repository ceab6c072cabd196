package io.submarine.cluster.integration.history;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class HistoryRecorderTests {

	private final HistoryRecorder history = new HistoryRecorder();

	@Test
	void violationsUntilIgnoresOnlyResultsAfterTheCutoffTime() {
		this.history.write("key", "first").done(1);
		long beforeLoss = distinctTime();
		this.history.read("key").answered(null, 0);
		assertThat(this.history.violationsUntil(beforeLoss)).isEmpty();
		assertThat(this.history.violationsUntil(distinctTime())).singleElement().asString().startsWith("LOST_WRITE");
	}

	@Test
	void violationsUntilAcceptsAReadOfAWriteThatWasInFlightAtTheCutoffTime() {
		HistoryRecorder.Write write = this.history.write("key", "first");
		this.history.read("key").answered("first", 1);
		long inFlight = distinctTime();
		write.done(1);
		assertThat(this.history.violationsUntil(inFlight)).isEmpty();
	}

	/** Returns a time that is before all later calls, even with a coarse clock. */
	private static long distinctTime() {
		long now = System.nanoTime();
		await().until(() -> System.nanoTime() > now);
		return now;
	}

}
