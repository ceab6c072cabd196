package io.submarine.cluster.internal.server;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class TimerTests {

	private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();

	private final Threads.Timer timer = new Threads.Timer("test-timer", this.errors::add);

	@AfterEach
	void stop() {
		this.timer.close();
	}

	@Test
	void periodicTaskRunsAgainAfterAnException() {
		AtomicInteger runs = new AtomicInteger();
		this.timer.every(1_000_000, () -> {
			int run = runs.incrementAndGet();
			if (run % 2 == 0) {
				throw new IllegalStateException("run " + run);
			}
			throw new AssertionError("run " + run);
		});
		await().until(() -> runs.get() > 10);
	}

	@Test
	void taskThatThrowsDoesNotStopOthers() {
		AtomicInteger runs = new AtomicInteger();
		this.timer.every(1_000_000, () -> {
			throw new StackOverflowError("too deep");
		});
		this.timer.every(1_000_000, runs::incrementAndGet);
		await().until(() -> runs.get() > 10);
	}

	@Test
	void errorIsReportedAndAnExceptionIsNot() {
		Error error = new OutOfMemoryError("of the test");
		this.timer.after(0, () -> {
			throw new IllegalStateException("of the test");
		});
		this.timer.after(0, () -> {
			throw error;
		});
		await().untilAsserted(() -> assertThat(this.errors).containsExactly(error));
	}

	@Test
	void closedTimerRunsNoTask() {
		this.timer.close();
		assertThat(this.timer.after(0, () -> {
		})).isFalse();
	}

}
