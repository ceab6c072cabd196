package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class BoundedPoolTests {

	private final BoundedPool pool = new BoundedPool(new DaemonThreads("test"), 8, Duration.ofMinutes(5),
			Integer.MAX_VALUE, new ThreadPoolExecutor.AbortPolicy());

	@AfterEach
	void stop() {
		this.pool.shutdownNow();
	}

	@Test
	void idleThreadIsReusedInsteadOfStartingAnotherThread() throws Exception {
		// The pool may start a spare thread if it is asked at the moment of a handoff.
		for (int task = 0; task < 8; task++) {
			Thread worker = this.pool.submit(Thread::currentThread).get();
			await().pollInterval(Duration.ofMillis(1)).until(() -> worker.getState() == Thread.State.TIMED_WAITING);
		}
		assertThat(this.pool.getLargestPoolSize()).isLessThanOrEqualTo(2);
	}

	@Test
	void tasksThatWaitForEachOtherAllGetAThread() throws InterruptedException {
		for (int tasks = 1; tasks <= 8; tasks++) {
			CountDownLatch running = new CountDownLatch(tasks);
			for (int task = 0; task < tasks; task++) {
				var _ = this.pool.submit(() -> {
					running.countDown();
					return running.await(5, TimeUnit.MINUTES);
				});
			}
			assertThat(running.await(30, TimeUnit.SECONDS)).isTrue();
		}
	}

}
