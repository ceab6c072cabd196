package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class BriefRunsTests {

	private final AtomicLong nanos = new AtomicLong();

	private final BlockingQueue<Thread> virtual = new LinkedBlockingQueue<>();

	/** Virtual threads wait for this, as they would for a carrier. */
	private volatile CompletableFuture<Boolean> carrier = CompletableFuture.completedFuture(true);

	private final BriefRuns runs = new BriefRuns(Thread.ofPlatform().daemon().factory(), (task) -> {
		Thread thread = Thread.ofVirtual().unstarted(() -> {
			this.carrier.join();
			task.run();
		});
		this.virtual.add(thread);
		return thread;
	}, this.nanos::get);

	private final Executor handler = this.runs.newExecutor();

	private static CompletableFuture<Thread> start(Executor executor, Runnable work) {
		return CompletableFuture.supplyAsync(() -> {
			work.run();
			return Thread.currentThread();
		}, executor);
	}

	private List<Thread> run(Executor executor, int count, Duration each) throws InterruptedException {
		List<Thread> threads = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			threads.add(start(executor, () -> this.nanos.addAndGet(each.toNanos())).join());
			threads.getLast().join();
		}
		return threads;
	}

	@Test
	void onlyAHandlerWhoseRecentRunsWereBriefGetsVirtualThreadsAndEachIsNew() throws InterruptedException {
		assertThat(run(this.handler, BriefRuns.NEEDED_CREDIT, Duration.ZERO)).noneMatch(Thread::isVirtual);
		assertThat(run(this.handler, 3, Duration.ZERO)).allMatch(Thread::isVirtual).doesNotHaveDuplicates();
		assertThat(run(this.runs.newExecutor(), 3, Duration.ZERO)).noneMatch(Thread::isVirtual);
		assertThat(run(this.handler, 3, Duration.ofMillis(1))).map(Thread::isVirtual)
			.containsExactly(true, false, false);
	}

	@Test
	void runsBehindALongRunGetPlatformThreads() throws InterruptedException {
		run(this.handler, BriefRuns.NEEDED_CREDIT, Duration.ZERO);
		List<String> started = new CopyOnWriteArrayList<>();
		CompletableFuture<Boolean> end = new CompletableFuture<>();
		Runnable work = () -> {
			started.add(Thread.currentThread().isVirtual() ? "virtual" : "platform");
			end.join();
		};
		List<CompletableFuture<Thread>> all = new ArrayList<>(
				IntStream.range(0, 3).mapToObj((i) -> start(this.handler, work)).toList());
		await().until(() -> !started.isEmpty());
		this.nanos.addAndGet(BriefRuns.PATIENCE.toNanos());
		all.add(start(this.handler, work));
		await().untilAsserted(() -> assertThat(started).containsExactly("virtual", "platform", "platform", "platform"));
		end.complete(true);
		all.forEach(CompletableFuture::join);
		assertThat(this.virtual).hasSize(1);
	}

	@Test
	void runGetsAPlatformThreadIfTheApplicationOccupiesAllCarriers() throws InterruptedException {
		run(this.handler, BriefRuns.NEEDED_CREDIT, Duration.ZERO);
		this.carrier = new CompletableFuture<>();
		List<Thread> threads = new CopyOnWriteArrayList<>();
		this.handler.execute(() -> threads.add(Thread.currentThread()));
		this.nanos.addAndGet(BriefRuns.PATIENCE.toNanos());
		await().until(() -> !threads.isEmpty());
		this.carrier.complete(true);
		this.virtual.remove().join();
		assertThat(threads).hasSize(1).noneMatch(Thread::isVirtual);
	}

}
