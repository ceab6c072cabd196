package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class LongLockWaitWarningTests {

	private final SteppedLocks cluster = new SteppedLocks();

	private final TicketLocks a = this.cluster.newInstance("a");

	private final TicketLocks b = this.cluster.newInstance("b");

	private final ExecutorService threads = Executors.newCachedThreadPool();

	@AfterEach
	void stop() {
		this.a.stop();
		this.b.stop();
		this.threads.shutdownNow();
		this.cluster.close();
	}

	@Test
	void warningIsLoggedForBothDeadlockedThreadsButOnlyOnceForOtherWaiters(CapturedOutput output) {
		CompletableFuture<Void> proceed = new CompletableFuture<>();
		acquireBoth(this.a, "x", proceed, "y");
		acquireBoth(this.b, "y", proceed, "x");
		for (int i = 0; i < 3; i++) {
			var _ = this.threads.submit(() -> this.a.acquire("x"));
		}
		this.cluster.awaitWaiters(3);
		proceed.complete(null);
		this.cluster.awaitWaiters(5);
		this.cluster.advance(Duration.ofSeconds(30));
		await().untilAsserted(() -> assertThat(output).contains(
				"for lock 'y', which is held by b. The waiting thread holds [lock 'x' (token",
				"for lock 'x', which is held by a. The waiting thread holds [lock 'y' (token"));
		assertThat(output).containsOnlyOnce("for lock 'x', which is held by a. The thread continues to wait");
	}

	@Test
	void warningIsCanceledWhenTheLockIsAcquired() {
		ClusterLock held = this.a.acquire("x");
		var next = this.threads.submit(() -> this.b.acquire("x"));
		this.cluster.awaitWaiters(1);
		held.close();
		assertThat(next).succeedsWithin(Duration.ofSeconds(30));
		this.cluster.awaitWaiters(0);
	}

	private void acquireBoth(TicketLocks locks, String first, CompletableFuture<?> proceed, String second) {
		var _ = this.threads.submit(() -> {
			locks.acquire(first);
			proceed.join();
			locks.acquire(second);
		});
		await().until(() -> locks.holder(first).isPresent());
	}

}
