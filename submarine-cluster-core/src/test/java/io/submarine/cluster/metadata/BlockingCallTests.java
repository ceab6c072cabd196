package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Tests the interrupts, timeouts and stack traces of blocking calls. */
class BlockingCallTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client, new JsonMetadataSerializer(),
			Duration.ofSeconds(7));

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void interruptedWriteThrowsOutcomeUnknownAndPreservesTheInterruptFlag() {
		this.client.fallSilent(true);
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.metadata.put("a", 1))
			.withMessageContainingAll("put 'a'", "interrupted")
			.withCauseInstanceOf(InterruptedException.class);
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void interruptedReadFailsAndPreservesTheInterruptFlag() {
		this.client.fallSilent(true);
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.get("a", Integer.class))
			.withMessage("get 'a' failed: the thread was interrupted while waiting for the response");
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void stackTraceOfAFailureIncludesTheCaller() {
		this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "put 'a' not applied: no leader", null));
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> this.metadata.put("a", 1))
			.satisfies((ex) -> assertThat(ex.getStackTrace())
				.anyMatch((frame) -> frame.getClassName().equals(BlockingCallTests.class.getName())));
	}

	@Test
	void eachCallUsesTheTimeoutOfItsTemplate() {
		Duration own = Duration.ofSeconds(2);
		ClusterMetadataTemplate hurried = this.metadata.withTimeout(own);
		this.metadata.put("a", 1);
		hurried.put("a", 1);
		hurried.get("a", Integer.class);
		hurried.list("a/", Integer.class);
		hurried.delete("a");
		hurried.commit(Transaction.create());
		hurried.leases().grant(Duration.ofSeconds(9));
		hurried.watch("a", Integer.class, (change) -> {
		}, WatchOptions.fromNow()).close();
		this.metadata.delete("a");
		List<Duration> limits = this.client.timeouts();
		assertThat(limits).hasSize(9).startsWith(Duration.ofSeconds(7)).endsWith(Duration.ofSeconds(7));
		assertThat(limits.subList(1, 8)).allMatch((limit) -> limit.compareTo(own) <= 0);
	}

	@Test
	void timeoutMustBeBetweenOneMillisecondAndOneHour() {
		assertThatNoException().isThrownBy(() -> this.metadata.withTimeout(Duration.ofMillis(1)));
		assertThatNoException().isThrownBy(() -> this.metadata.withTimeout(Duration.ofHours(1)));
		for (Duration bad : new Duration[] { Duration.ZERO, Duration.ofNanos(999_999), Duration.ofSeconds(-1),
				Duration.ofHours(1).plusMillis(1) }) {
			assertThatIllegalArgumentException().isThrownBy(() -> this.metadata.withTimeout(bad))
				.withMessageContaining(bad.toString());
		}
	}

}
