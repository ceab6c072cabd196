package io.submarine.cluster.internal.server.raft;

import java.time.Duration;

import com.alipay.sofa.jraft.option.RaftOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class RaftSettingsTests {

	@ParameterizedTest
	@ValueSource(longs = { 128, 256, 1024, 65_536 })
	void replicationBuffersAreLimitedToAFractionOfTheHeap(long megabytes) {
		long heap = megabytes << 20;
		RaftOptions options = RaftSettings.raftOptions(Duration.ofSeconds(1), 512 << 10, heap);
		assertThat((long) options.getMaxReplicatorInflightMsgs() * options.getMaxBodySize()).isBetween(2L << 20,
				heap / 64);
		assertThat(options.getMaxLogsInMemoryBytes()).isBetween(32L << 20, heap / 4);
	}

}
