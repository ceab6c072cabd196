package io.submarine.sample.notebook;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SerialQueueTests {

	@Test
	void tasksRunInSubmissionOrderOnAMultiThreadedExecutor() throws Exception {
		ExecutorService executor = Executors.newFixedThreadPool(4);
		try {
			SerialQueue lane = new SerialQueue(executor, Long.MAX_VALUE);
			List<Integer> done = new ArrayList<>();
			CountDownLatch last = new CountDownLatch(10_000);
			IntStream.range(0, 10_000).forEach((i) -> lane.offer(1, () -> {
				done.add(i);
				last.countDown();
			}));
			last.await();
			assertThat(done).isEqualTo(IntStream.range(0, 10_000).boxed().toList());
		}
		finally {
			executor.shutdownNow();
		}
	}

	@Test
	void fullQueueRejectsTasksUntilQueuedTasksComplete() {
		Queue<Runnable> threads = new ArrayDeque<>();
		SerialQueue lane = new SerialQueue(threads::add, 10);
		List<String> done = new ArrayList<>();
		assertThat(lane.offer(50, () -> done.add("large"))).as("alone").isTrue();
		assertThat(lane.offer(1, () -> done.add("refused"))).isFalse();
		threads.remove().run();
		assertThat(lane.offer(6, () -> done.add("a"))).isTrue();
		assertThat(lane.offer(5, () -> done.add("refused"))).isFalse();
		assertThat(lane.offer(4, () -> done.add("b"))).isTrue();
		threads.remove().run();
		assertThat(done).containsExactly("large", "a", "b");
		assertThat(threads).isEmpty();
	}

	@Test
	void failingTaskDoesNotBlockTheNextTask() {
		SerialQueue lane = new SerialQueue(Runnable::run, 10);
		List<String> done = new ArrayList<>();
		lane.offer(1, () -> {
			throw new IllegalArgumentException("as a browser might cause it");
		});
		lane.offer(1, () -> done.add("next"));
		assertThat(done).containsExactly("next");
	}

	@Test
	void finishDiscardsQueuedTasksAndRunsTheFinalTask() {
		Queue<Runnable> threads = new ArrayDeque<>();
		SerialQueue lane = new SerialQueue(threads::add, 10);
		List<String> done = new ArrayList<>();
		lane.offer(5, () -> {
			done.add("in progress");
			lane.finish(() -> done.add("last"));
		});
		lane.offer(5, () -> done.add("dropped"));
		threads.remove().run();
		assertThat(done).containsExactly("in progress", "last");
		assertThat(threads).isEmpty();
	}

}
