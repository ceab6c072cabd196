package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class CallScopeTests {

	@Test
	void scopeDetachesOnlyItsOwnObjectsEvenIfItFails() {
		CallScope.run(() -> {
			CallScope.attach("outer");
			assertThatIllegalStateException().isThrownBy(() -> CallScope.run(() -> {
				CallScope.attach("inner");
				assertThat(attached()).containsExactly("outer", "inner");
				throw new IllegalStateException();
			}));
			assertThat(attached()).containsExactly("outer");
		});
		assertThat(attached()).isEmpty();
	}

	@Test
	void eachTaskOfAPoolHasItsOwnScope() {
		Pool pool = Scheduler.SYSTEM.newPool("test", 1);
		try {
			assertSeparateScopes(pool);
		}
		finally {
			pool.stop(Duration.ZERO);
		}
	}

	@Test
	void eachSerialTaskOnAnExecutorOfTheApplicationHasItsOwnScope() {
		assertSeparateScopes(new SerialExecutor(Runnable::run));
	}

	private static void assertSeparateScopes(Executor oneThread) {
		CompletableFuture<List<String>> seen = new CompletableFuture<>();
		oneThread.execute(() -> {
			CallScope.attach("earlier");
			oneThread.execute(() -> seen.complete(attached()));
		});
		assertThat(seen).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(List.of());
	}

	private static List<String> attached() {
		return CallScope.attached(String.class);
	}

}
