package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

@ExtendWith(OutputCaptureExtension.class)
class ElasticPoolTests {

	private final BlockingQueue<Runnable> checks = new LinkedBlockingQueue<>();

	private final Loop timer = mock(Loop.class, (call) -> {
		this.checks.add(call.getArgument(0));
		return Loop.Task.DROPPED;
	});

	private final ElasticPool callbacks = new ElasticPool("callbacks-under-test", 50, this.timer);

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
		ElasticPool one = new ElasticPool("callbacks-under-test-one", 1, this.timer);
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
	void fullyBlockedPoolIsLoggedOnceWithTheStackTraceOfTheBlockingTask(CapturedOutput output) {
		ElasticPool one = new ElasticPool("callbacks-under-test-one", 1, this.timer);
		CountDownLatch blocking = new CountDownLatch(1);
		one.execute(() -> {
			blocking.countDown();
			block();
		});
		await().until(() -> blocking.getCount() == 0);
		one.execute(this::block);
		await().until(() -> isBlocked("callbacks-under-test-one"));
		this.checks.remove().run();
		one.execute(this::block);
		assertThat(this.checks).isEmpty();
		assertThat(output)
			.containsOnlyOnce("All 1 threads of the pool 'callbacks-under-test-one' have been blocked for 5 s")
			.contains("WatchOptions.executor", "ElasticPoolTests.block");
		this.release.countDown();
		one.stop(Duration.ofSeconds(10));
	}

	@Test
	void busyPoolThatMakesProgressIsNotLoggedAsBlocked(CapturedOutput output) throws InterruptedException {
		ElasticPool one = new ElasticPool("callbacks-under-test-moving", 1, this.timer);
		Semaphore begun = new Semaphore(0);
		Semaphore mayEnd = new Semaphore(0);
		IntStream.range(0, 3).forEach((i) -> one.execute(() -> {
			begun.release();
			mayEnd.acquireUninterruptibly();
		}));
		begun.acquire();
		mayEnd.release();
		begun.acquire();
		this.checks.remove().run();
		assertThat(output).doesNotContain("have been blocked");
		assertThat(this.checks).as("the next check").hasSize(1);
		mayEnd.release(2);
		one.stop(Duration.ofSeconds(10));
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

	private static boolean isBlocked(String name) {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.anyMatch((thread) -> thread.getName().startsWith(name) && thread.getState() == Thread.State.WAITING);
	}

}
