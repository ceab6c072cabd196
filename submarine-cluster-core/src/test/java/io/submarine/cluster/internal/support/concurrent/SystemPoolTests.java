package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class SystemPoolTests {

	private final Pool callbacks = Scheduler.SYSTEM.newPool("callbacks-under-test", 50);

	private final CountDownLatch release = new CountDownLatch(1);

	@AfterEach
	void stop() {
		this.release.countDown();
		this.callbacks.stop(Duration.ofSeconds(10));
		await().until(() -> threads() == 0);
	}

	private static long threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith("callbacks-under-test"))
			.count();
	}

	private void block() {
		boolean interrupted = false;
		while (this.release.getCount() > 0) {
			try {
				this.release.await();
			}
			catch (InterruptedException ex) {
				interrupted = true;
			}
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	@Test
	void poolAddsThreadsUpToItsMaximumWhenTasksBlock() {
		AtomicInteger begun = new AtomicInteger();
		for (int i = 0; i < 60; i++) {
			this.callbacks.execute(() -> {
				begun.incrementAndGet();
				block();
			});
		}
		await().until(() -> begun.get() == 50);
		assertThat(threads()).isEqualTo(50);
		this.release.countDown();
		await().until(() -> begun.get() == 60);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void poolWithoutALimitRunsEveryBlockingTaskAndInterruptsThemWhenItStops(boolean virtual) {
		Pool pool = virtual ? Scheduler.SYSTEM.newVirtualPool("callbacks-under-test-virtual")
				: Scheduler.SYSTEM.newUnboundedPool("callbacks-under-test-unbounded");
		List<Boolean> begun = new CopyOnWriteArrayList<>();
		AtomicInteger interrupted = new AtomicInteger();
		for (int i = 0; i < 300; i++) {
			pool.execute(() -> {
				begun.add(Thread.currentThread().isVirtual());
				try {
					this.release.await();
				}
				catch (InterruptedException ex) {
					interrupted.incrementAndGet();
				}
			});
		}
		await().until(() -> begun.size() == 300);
		assertThat(begun).containsOnly(virtual);
		pool.stop(Duration.ZERO);
		await().until(() -> interrupted.get() == 300);
	}

	@Test
	void taskThatWaitsForALaterTaskDoesNotDeadlock() throws InterruptedException {
		CountDownLatch later = new CountDownLatch(1);
		CountDownLatch done = new CountDownLatch(1);
		this.callbacks.execute(() -> {
			this.callbacks.execute(later::countDown);
			try {
				later.await();
				done.countDown();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		});
		done.await();
	}

	@Test
	void errorOrInterruptFlagOfOneTaskDoesNotAffectTheNextTask() {
		Pool one = Scheduler.SYSTEM.newPool("callbacks-under-test-one", 1);
		List<Boolean> interrupted = new CopyOnWriteArrayList<>();
		one.execute(() -> Thread.currentThread().interrupt());
		one.execute(() -> interrupted.add(Thread.currentThread().isInterrupted()));
		one.execute(() -> {
			throw new AssertionError("thrown on purpose");
		});
		one.execute(() -> interrupted.add(Thread.currentThread().isInterrupted()));
		await().until(() -> interrupted.size() == 2);
		assertThat(interrupted).containsOnly(false);
		one.stop(Duration.ofSeconds(10));
	}

	@Test
	void queuedAndNewTasksStillRunAfterShutdownButNeverOnTheCallingThread() {
		List<Thread> ran = new CopyOnWriteArrayList<>();
		for (int i = 0; i < 50; i++) {
			this.callbacks.execute(this::block);
		}
		this.callbacks.execute(() -> ran.add(Thread.currentThread()));
		this.callbacks.stop(Duration.ofMillis(10));
		await().until(() -> ran.size() == 1);
		this.callbacks.execute(() -> ran.add(Thread.currentThread()));
		await().until(() -> ran.size() == 2);
		assertThat(ran).doesNotContain(Thread.currentThread());
	}

	@Test
	void newThreadsDoNotInheritTheCallersThreadLocalsOrContextClassLoader() {
		ClassLoader own = Thread.currentThread().getContextClassLoader();
		ThreadLocal<String> user = new InheritableThreadLocal<>();
		CompletableFuture<List<Object>> seen = new CompletableFuture<>();
		Thread caller = new Thread(() -> {
			user.set("ann");
			this.callbacks.stop(Duration.ZERO);
			this.callbacks.execute(
					() -> seen.complete(Arrays.asList(user.get(), Thread.currentThread().getContextClassLoader())));
		});
		caller.setContextClassLoader(ClassLoader.getPlatformClassLoader());
		caller.start();
		assertThat(seen.join()).containsExactly(null, own);
	}

}
