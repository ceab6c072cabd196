package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.protocol.StatusReply;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class OverruledDataSetTests {

	private final DataSetChoice choice = new DataSetChoice("shop", 0);

	private long now;

	@Test
	void clientReturnsToADataSetThatHasOverruledItsRecovery() {
		answer(1);
		answer(2, 1L);
		assertThat(this.choice.chosen()).isEqualTo(2);
		answer(1, 2L);
		answer(2, 1L);
		assertThat(this.choice.chosen()).isEqualTo(1);
		assertThat(this.choice.allows(1)).isTrue();
	}

	@Test
	void clientReturnsToADataSetWhoseRecoveryHasDisappeared() {
		answer(1);
		answer(2, 1L);
		this.now += Duration.ofSeconds(40).toNanos();
		answer(1);
		assertThat(this.choice.allows(1)).isFalse();
		this.now += Duration.ofSeconds(10).toNanos();
		answer(1);
		this.now += DataSetChoice.WAIT_NANOS;
		answer(1);
		assertThat(this.choice.allows(1)).isTrue();
	}

	private void answer(long dataSet, Long... replaces) {
		this.choice.answered(StatusReply.newBuilder()
			.setSelf("server-" + dataSet + ":1")
			.setDataSet(dataSet)
			.addAllReplaces(List.of(replaces))
			.build(), true, false, (since) -> true, this.now);
	}

}
