package io.submarine.cluster.integration.history;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests histories that another process has recorded. */
class HistoryRecorderTests {

	private final HistoryRecorder history = new HistoryRecorder();

	private final HistoryRecorder remote = new HistoryRecorder(this.history::replay);

	@Test
	void writeOfAKilledProcessMayHaveBeenApplied() {
		this.remote.read("key").answered(null, 0);
		this.remote.write("key", "two words");
		this.history.read("key").answered("two words", 1);
		assertThat(this.history.violations()).isEmpty();
	}

	@Test
	void outcomeOfAWriteReplacesItsAnnouncement() {
		this.remote.write("key", "a").refused();
		this.remote.write("key", "b").done(2);
		assertThat(this.history.violations()).anyMatch((text) -> text.startsWith("VERSION_OF_NO_WRITE"));
	}

	@Test
	void failedCompareAndSetIsARead() throws InterruptedException {
		this.remote.write("key", "a").done(1);
		// Calls with the same timestamp count as concurrent.
		Thread.sleep(1);
		this.remote.compareAndSet("key", "b", 1).conditionFailed(null, 0);
		assertThat(this.history.violations()).singleElement().asString().startsWith("LOST_WRITE");
	}

}
