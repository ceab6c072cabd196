package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class SystemSchedulerTests {

	/**
	 * Any application can block the JDK's shared timer thread, by running a slow fallback
	 * after {@code orTimeout}.
	 */
	@Test
	void scheduledTasksRunWhileTheCompletableFutureTimerThreadIsBlocked() {
		CountDownLatch blocked = new CountDownLatch(1);
		CountDownLatch released = new CountDownLatch(1);
		CompletableFuture<Object> answer = new CompletableFuture<>();
		CompletableFuture<Object> fallback = answer.exceptionally((failure) -> {
			blocked.countDown();
			awaitQuietly(released);
			return "late";
		});
		answer.orTimeout(1, TimeUnit.MILLISECONDS);
		awaitQuietly(blocked);
		try {
			CountDownLatch ran = new CountDownLatch(2);
			Scheduler.SYSTEM.schedule(ran::countDown, Duration.ofMillis(1), Runnable::run);
			Scheduler.SYSTEM.newLoop("test", Runnable::run).schedule(ran::countDown, Duration.ofMillis(1));
			await().until(() -> ran.getCount() == 0);
			assertThat(fallback).isNotDone();
		}
		finally {
			released.countDown();
		}
	}

	private static void awaitQuietly(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
