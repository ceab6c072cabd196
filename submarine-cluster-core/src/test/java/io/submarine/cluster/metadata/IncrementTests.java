package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@ExtendWith(OutputCaptureExtension.class)
class IncrementTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void incrementReturnsTheNewValueWithOneWriteAndNoRead(CapturedOutput output) {
		assertThat(this.metadata.increment("n")).isOne();
		assertThat(this.metadata.async().increment("n").join()).isEqualTo(2);
		assertThat(this.metadata.increment("n", -5)).isEqualTo(-3);
		assertThat(this.client.timeouts()).hasSize(3);
		assertThat(this.metadata.get("n", Long.class)).contains(-3L);
		assertThat(output).doesNotContain("The counter");
	}

	@ParameterizedTest
	@ValueSource(longs = { Long.MAX_VALUE, Long.MIN_VALUE })
	void overflowIsRejected(long limit) {
		long delta = Long.signum(limit);
		this.metadata.put("n", limit - delta);
		assertThat(this.metadata.increment("n", delta)).isEqualTo(limit);
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.increment("n", delta))
			.withMessageContainingAll("increment 'n'", limit + " would overflow");
		assertThat(this.metadata.get("n", Long.class)).contains(limit);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "1.0", "1e3", "\"1\"", "{}", "+1", "01", "\u0661", "9223372036854775808" })
	void valueThatIsNotAnIntegerIsRejected(String value) {
		this.metadata.put("n", value.getBytes(StandardCharsets.UTF_8));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.increment("n"))
			.withMessageContaining("is not a 64-bit integer");
		assertThat(this.client.state().revision()).isOne();
	}

	@Test
	void whitespaceAroundAnIntegerIsAccepted() {
		this.metadata.put("n", " 7\n".getBytes(StandardCharsets.UTF_8));
		assertThat(this.metadata.increment("n")).isEqualTo(8);
	}

	@Test
	void incrementWithAWriteConditionOrAReservedKeyIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.metadata.increment("n", WriteOptions.ifAbsent()));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.increment("_cluster/n"));
	}

	@Test
	void counterExpiresOnTimeDespiteFurtherIncrements() {
		List<Long> counts = new ArrayList<>();
		for (long time : new long[] { 1_000, 2_999, 3_000, 4_999, 5_000 }) {
			this.client.setTime(time, time);
			counts.add(this.metadata.increment("n", WriteOptions.expireAfter(Duration.ofSeconds(2))));
		}
		assertThat(counts).containsExactly(1L, 2L, 1L, 2L, 1L);
	}

	@Test
	void counterKeepsTheLeaseThatItWasCreatedWith() {
		long lease = this.metadata.leases().grant(Duration.ofMinutes(1));
		this.metadata.increment("n", WriteOptions.lease(lease));
		this.metadata.increment("n");
		this.client.expire(lease);
		assertThat(this.metadata.get("n", Long.class)).isEmpty();
	}

	@Test
	void ignoredTimeToLiveIsLoggedOnceWhenTheCounterExistsWithoutAnExpiry(CapturedOutput output) {
		this.metadata.put("n", 0);
		this.metadata.increment("n", WriteOptions.expireAfter(Duration.ofSeconds(2)));
		this.metadata.increment("n", WriteOptions.expireAfter(Duration.ofSeconds(2)));
		assertThat(output).containsOnlyOnce("The counter 'n' will not expire after 2000 ms");
	}

	@Test
	void incrementIsRejectedIfTheSerializerWouldMisreadTheCounter() {
		ClusterMetadataTemplate binary = MetadataTemplates.of(this.client, new MetadataSerializer() {

			@Override
			public byte[] serialize(Object value) {
				return new byte[] { ((Long) value).byteValue() };
			}

			@Override
			public Object deserialize(byte[] bytes, Type type) {
				return (long) bytes[0];
			}

		}, Duration.ofSeconds(5));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> binary.increment("n"))
			.withMessageContaining("would read as a different number");
		assertThat(binary.get("n", byte[].class)).isEmpty();
	}

}
