package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ThreadLoopTests {

	private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();

	private final Loop loop = new ThreadLoop("test-timer", this.errors::add);

	@AfterEach
	void stop() {
		this.loop.close(Duration.ofSeconds(10));
	}

	@Test
	void periodicTaskRunsAgainAfterAnException() {
		AtomicInteger runs = new AtomicInteger();
		this.loop.repeat(() -> {
			int run = runs.incrementAndGet();
			if (run % 2 == 0) {
				throw new IllegalStateException("run " + run);
			}
			throw new AssertionError("run " + run);
		}, 1_000_000);
		await().until(() -> runs.get() > 10);
	}

	@Test
	void taskThatThrowsDoesNotStopOthers() {
		AtomicInteger runs = new AtomicInteger();
		this.loop.repeat(() -> {
			throw new StackOverflowError("too deep");
		}, 1_000_000);
		this.loop.repeat(runs::incrementAndGet, 1_000_000);
		await().until(() -> runs.get() > 10);
	}

	@Test
	void errorHandlerReceivesErrorsButNotRuntimeExceptions() {
		Error error = new OutOfMemoryError("of the test");
		this.loop.execute(() -> {
			throw new IllegalStateException("of the test");
		});
		this.loop.execute(() -> {
			throw error;
		});
		await().untilAsserted(() -> assertThat(this.errors).containsExactly(error));
	}

	@Test
	void closedLoopRunsNoTask() {
		this.loop.close(Duration.ofSeconds(10));
		assertThat(this.loop.schedule(() -> {
		}, 0)).isSameAs(Loop.Task.DROPPED);
	}

}
