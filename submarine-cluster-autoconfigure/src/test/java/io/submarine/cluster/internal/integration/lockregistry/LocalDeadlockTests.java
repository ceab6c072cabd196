package io.submarine.cluster.internal.integration.lockregistry;

import java.time.Duration;
import java.util.concurrent.FutureTask;

import io.submarine.cluster.internal.lock.SteppedLocks;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The threads of one instance wait for each other without calling the cluster. */
@ExtendWith(OutputCaptureExtension.class)
class LocalDeadlockTests {

	@AutoClose
	private final SteppedLocks cluster = new SteppedLocks();

	@Test
	void longWaitForALockHeldByAnotherLocalThreadIsLogged(CapturedOutput output) throws InterruptedException {
		ClusterLockRegistry registry = new ClusterLockRegistry(this.cluster.newInstance("a"), this.cluster.loop());
		FutureTask<String> other = new FutureTask<>(
				() -> registry.executeLocked("y", () -> registry.executeLocked("x", () -> "done")));
		registry.executeLocked("x", () -> {
			new Thread(other, "transfer").start();
			this.cluster.awaitWaiters(1);
			this.cluster.advance(Duration.ofSeconds(30));
		});
		assertThat(other).succeedsWithin(Duration.ofSeconds(30));
		await().untilAsserted(() -> assertThat(output).contains(
				"Thread 'transfer' has been waiting for 30 s for lock 'integration/x'", "holds [lock 'integration/y'"));
	}

}
