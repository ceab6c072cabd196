package io.submarine.cluster.internal.lock;

import java.time.Duration;

import io.submarine.cluster.internal.client.StateMachineClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class UnstableLockNameTests {

	private static final String WARNING = "without a toString() method";

	@AutoClose("stop")
	private final StateMachineClient client = new StateMachineClient();

	@ParameterizedTest
	@ValueSource(
			strings = { "orders/a:com.example.Order$Id@555279de", "[B@17aeff7c", "Key[ids=[Ljava.lang.Long;@7aeff7c]" })
	void lockNameContainingAnIdentityHashCodeLogsOneWarning(String name, CapturedOutput output) {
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
