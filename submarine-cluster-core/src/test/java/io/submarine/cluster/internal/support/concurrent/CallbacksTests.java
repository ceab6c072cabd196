package io.submarine.cluster.internal.support.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class CallbacksTests {

	private final CompletableFuture<String> future = new CompletableFuture<>();

	@Test
	void exceptionsAndErrorsOfAllKindsOfCallbacksAreLogged(CapturedOutput output) {
		var _ = this.future.thenRun(Callbacks.logged(() -> {
			throw new OutOfMemoryError("in thenRun");
		}));
		var _ = this.future.thenAccept(Callbacks.logged((value) -> {
			throw new IllegalStateException(value + " in thenAccept");
		}));
		var _ = this.future.whenComplete(Callbacks.logged((value, failure) -> {
			throw new IllegalStateException(value + " in whenComplete");
		}));
		this.future.complete("result");
		assertThat(output).contains("in thenRun", "result in thenAccept", "result in whenComplete");
	}

	@Test
	void failureOfTheFutureIsPassedToTheCallbackAndIsNotLogged(CapturedOutput output) {
		List<Throwable> failures = new ArrayList<>();
		var _ = this.future.whenComplete(Callbacks.logged((value, failure) -> failures.add(failure)));
		Throwable expected = new IllegalStateException("an expected failure");
		this.future.completeExceptionally(expected);
		assertThat(failures).containsExactly(expected);
		assertThat(output).doesNotContain("an expected failure");
	}

}
