package io.submarine.cluster.internal.integration.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EvictionQueueTests {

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
