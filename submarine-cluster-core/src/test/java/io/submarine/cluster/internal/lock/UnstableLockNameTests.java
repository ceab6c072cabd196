package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.StateMachineClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class UnstableLockNameTests {

	private static final String WARNING = "without a toString() method";

	@AutoClose("stop")
	private final StateMachineClient client = new StateMachineClient();

	@ParameterizedTest
	@ValueSource(strings = { "orders/java.lang.Object@555279de", "[B@17aeff7c", "Key[ids=[Ljava.lang.Long;@7aeff7c]" })
	void lockNameContainingAnIdentityHashCodeIsRejected(String name) {
		TicketLocks locks = new TicketLocks(this.client, () -> "a", Duration.ofSeconds(6), Duration.ofSeconds(30),
				(event) -> {
				});
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> locks.acquire(name))
			.withMessageContaining(WARNING);
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> locks.election(name));
		assertThat(locks.withLock(name, Duration.ZERO, CompletableFuture::completedFuture)).isCompletedExceptionally();
	}

	@ParameterizedTest
	@ValueSource(strings = { "orders/a:com.example.Order$Id@555279de", "java.util.UUID@17aeff7c" })
	void lockNameThatMayContainAnIdentityHashCodeLogsOneWarning(String name, CapturedOutput output) {
		TicketLocks locks = new TicketLocks(this.client, () -> "a", Duration.ofSeconds(6), Duration.ofSeconds(30),
				(event) -> {
				});
		try {
			locks.acquire("users/Jane.Doe@facade.example").close();
			assertThat(output).doesNotContain(WARNING);
			locks.acquire(name).close();
			locks.acquire(name).close();
			assertThat(output).containsOnlyOnce(WARNING);
		}
		finally {
			locks.stop();
		}
	}

}
