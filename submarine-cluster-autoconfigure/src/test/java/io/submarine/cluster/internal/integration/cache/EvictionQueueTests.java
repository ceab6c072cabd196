package io.submarine.cluster.internal.integration.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EvictionQueueTests {

	@Test
	void tooManyPendingEvictionsClearTheCache() {
		EvictionQueue queue = new EvictionQueue();
		IntStream.rangeClosed(0, 10_000).forEach((i) -> queue.add(Eviction.of("prices", i)));
		List<Eviction> published = new CopyOnWriteArrayList<>();
		queue.start("evictions-under-test", published::addAll);
		queue.stop();
		assertThat(published).containsExactly(Eviction.ofAll("prices"));
	}

	@Test
	void overlongKeyClearsTheCache() {
		assertThat(Eviction.of("prices", "k".repeat(440)).toKey()).isEqualTo("k".repeat(440));
		assertThat(Eviction.of("prices", "k".repeat(460))).isEqualTo(Eviction.ofAll("prices"));
	}

	@Test
	void batchIsRetriedAfterAnError() {
		EvictionQueue queue = new EvictionQueue();
		AtomicBoolean failed = new AtomicBoolean();
		CompletableFuture<List<Eviction>> published = new CompletableFuture<>();
		queue.start("evictions-under-test", (batch) -> {
			if (!failed.getAndSet(true)) {
				throw new OutOfMemoryError("of the test");
			}
			published.complete(batch);
		});
		queue.add(Eviction.ofAll("prices"));
		assertThat(published).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(List.of(Eviction.ofAll("prices")));
		queue.stop();
	}

}
