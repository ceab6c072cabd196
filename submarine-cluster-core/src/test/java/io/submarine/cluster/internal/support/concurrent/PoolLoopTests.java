package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PoolLoopTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final Pool pool = Scheduler.SYSTEM.newPool("pool", 1);

	private final Loop loop = Scheduler.SYSTEM.newLoop("loop", this.pool);

	private final CompletableFuture<String> ran = new CompletableFuture<>();

	@AfterEach
	void stop() {
		this.loop.close(Duration.ZERO);
		this.pool.stop(LIMIT);
	}

	@Test
	void earliestTaskThatIsNotCanceledRunsFirst() {
		this.loop.execute(() -> {
			this.loop.schedule(() -> this.ran.complete("never"), Long.MAX_VALUE);
			this.loop.schedule(() -> this.ran.complete("canceled"), 0).cancel();
			this.loop.schedule(() -> this.ran.complete("due"), Duration.ofMillis(20));
		});
		assertThat(this.ran).succeedsWithin(LIMIT).isEqualTo("due");
	}

	@Test
	void delayedTaskRunsAlthoughTheLoopIsNeverIdle() {
		this.loop.execute(() -> {
			this.loop.schedule(() -> this.ran.complete("due"), Duration.ofMillis(20));
			keepBusy();
		});
		assertThat(this.ran).succeedsWithin(LIMIT);
	}

	private void keepBusy() {
		this.loop.execute(this::keepBusy);
	}

	@Test
	void delayedTaskRunsAfterThePoolHasStopped() {
		CompletableFuture
			.runAsync(() -> this.loop.schedule(() -> this.ran.complete("due"), Duration.ofMillis(200)), this.loop)
			.join();
		this.pool.stop(LIMIT);
		assertThat(this.ran).succeedsWithin(LIMIT);
	}

}
