package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseIdsTests {

	private ClusterState state = ClusterState.empty("flock", DefaultLimits.limits());

	private long configureAndGrant(long timeMillis) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder()
					.setTimeMillis(timeMillis)
					.addCommands(Command.newBuilder().setConfigure(Configure.newBuilder().setHistory(7)))
					.addCommands(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(1)))
					.build());
		this.state = applied.state();
		return applied.replies().get(1).getLease().getId();
	}

	@Test
	void leaseIdsCountUpFromTheBootstrapTimeInMicroseconds() {
		assertThat(configureAndGrant(5)).isEqualTo(5_000);
		assertThat(configureAndGrant(9)).isEqualTo(5_001);
	}

	@Test
	void leaseIdsAreSafeJsonIntegersEvenIfTheClockIsFarInTheFuture() {
		assertThat(configureAndGrant(Long.MAX_VALUE)).isBetween(1L << 51, 1L << 52);
	}

}
