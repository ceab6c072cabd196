package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class OutageWaitTests {

	@Test
	void onlyAThousandOperationsWaitLongerThanTheOperationTimeout() {
		OutageWait wait = new OutageWait(Duration.ofSeconds(5));
		CompletableFuture<Boolean> outage = new CompletableFuture<>();
		assertThat(Stream.generate(() -> wait.call((limit) -> outage)).limit(999).toList())
			.noneMatch(CompletableFuture::isDone);
		assertThat(wait.call(CompletableFuture::completedFuture).join()).hasSeconds(30);
		assertThat(wait.call((limit) -> outage)).isNotDone();
		assertThat(wait.call(CompletableFuture::completedFuture).join()).hasSeconds(5);
		outage.completeExceptionally(new IllegalStateException("timeout"));
		assertThat(wait.call(CompletableFuture::completedFuture).join()).hasSeconds(30);
	}

	@Test
	void longerOperationTimeoutIsKept() {
		assertThat(new OutageWait(Duration.ofMinutes(1)).limit()).hasMinutes(1);
	}

}
