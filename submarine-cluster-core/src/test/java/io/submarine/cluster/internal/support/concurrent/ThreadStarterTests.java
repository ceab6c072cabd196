package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that tasks which are submitted while no thread can be started run afterward,
 * without another submission.
 */
@ExtendWith(OutputCaptureExtension.class)
class ThreadStarterTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final ThreadShortage shortage = new ThreadShortage();

	private final List<Integer> ran = new CopyOnWriteArrayList<>();

	@Test
	void pooledLoopWarnsOnceAndRunsItsTasksWhenThreadCreationRecovers(CapturedOutput output) {
		Pool pool = new SystemPool("short-of-threads", () -> Executors.newCachedThreadPool(this.shortage));
		submitTasks(Scheduler.SYSTEM.newLoop("test", pool));
		awaitTasks();
		pool.stop(LIMIT);
		assertThat(output).containsOnlyOnce("Cannot start a thread for 'short-of-threads'");
	}

	@Test
	void boundedPoolRunsItsTasksWhenThreadCreationRecoversEvenAfterShutdown() throws InterruptedException {
		BoundedPool pool = new BoundedPool(this.shortage, 1, LIMIT, 10, new ThreadPoolExecutor.AbortPolicy());
		submitTasks(pool);
		pool.shutdown();
		awaitTasks();
		assertThat(pool.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
	}

	@Test
	void dedicatedLoopRunsItsUncanceledTasksWhenThreadCreationRecovers() {
		Loop loop = new ThreadLoop("test", (error) -> this.ran.add(-1), this.shortage);
		loop.schedule(() -> this.ran.add(0), 0).cancel();
		submitTasks(loop);
		awaitTasks();
		loop.close(LIMIT);
	}

	@Test
	void standaloneThreadStartsWhenThreadCreationRecovers() {
		DaemonThreads.start("test", this.shortage, () -> this.ran.addAll(List.of(1, 2)));
		awaitTasks();
	}

	private void submitTasks(Executor executor) {
		executor.execute(() -> this.ran.add(1));
		executor.execute(() -> this.ran.add(2));
	}

	private void awaitTasks() {
		assertThat(this.ran).isEmpty();
		this.shortage.end();
		await().untilAsserted(() -> assertThat(this.ran).containsExactly(1, 2));
	}

}
