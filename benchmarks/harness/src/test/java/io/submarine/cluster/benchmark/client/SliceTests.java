package io.submarine.cluster.benchmark.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.Workload.Operation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

class SliceTests {

	private static final int CALLERS = 4;

	private final AtomicInteger calls = new AtomicInteger();

	private final AtomicInteger most = new AtomicInteger();

	@Test
	void countsEveryCallAndNeverExceedsTheNumberOfCallers() throws Exception {
		AtomicInteger inFlight = new AtomicInteger();
		Message done = run((caller) -> {
			this.calls.incrementAndGet();
			this.most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
			return CompletableFuture.runAsync(inFlight::decrementAndGet, Thread.ofPlatform()::start);
		});
		assertThat(this.most).hasValueBetween(1, CALLERS);
		assertThat(done.number("count")).isEqualTo(this.calls.get());
	}

	@Test
	void blockingOperationsDoNotGrowTheStack() throws Exception {
		run(Workload
			.blocking(() -> this.most.accumulateAndGet(Thread.currentThread().getStackTrace().length, Math::max)));
		assertThat(this.most).hasValueLessThan(50);
	}

	@Test
	void oneWrongResultFailsTheSlice() {
		assertThatException().isThrownBy(() -> run((caller) -> CompletableFuture.runAsync(
				() -> Trial.check(this.calls.incrementAndGet() != CALLERS, "Wrong value"), Thread.ofPlatform()::start)))
			.withMessageContaining("Wrong value");
	}

	private static Message run(Operation operation) throws Exception {
		return Slice.run(operation, CALLERS, Duration.ofMillis(200), Duration.ZERO);
	}

}
