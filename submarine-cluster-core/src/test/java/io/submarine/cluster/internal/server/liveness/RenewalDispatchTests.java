package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

/** Tests when a server passes on the renewals of its clients. */
class RenewalDispatchTests {

	@Test
	void loneRenewalIsConfirmedWithoutATickAndTheFollowingRenewalsShareTheNextTick() {
		ServerAddress self = new ServerAddress("127.0.0.1", 1);
		Liveness.Host host = mock(Liveness.Host.class);
		StateReader reader = mock();
		given(host.leader()).willReturn(self);
		Replica replica = new Replica(ClusterState.empty("test", DefaultLimits.limits()));
		Liveness liveness = new Liveness(self, Duration.ofSeconds(1), replica, mock(), reader, mock(),
				new Instrumentation(), new SimulatedScheduler(), host);
		for (int lease = 1; lease <= 10; lease++) {
			liveness.take(CallRequest.newBuilder().setKeepAlive(KeepAlive.newBuilder().addLeaseIds(lease)).build(),
					(reply) -> {
					});
			verify(reader).awaitLeadership(any());
		}
		liveness.tick();
		verify(reader, times(2)).awaitLeadership(any());
	}

}
