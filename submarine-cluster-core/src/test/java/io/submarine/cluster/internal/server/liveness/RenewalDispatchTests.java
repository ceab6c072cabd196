package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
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
		given(host.clock()).willReturn(new SimulatedScheduler());
		given(host.leader()).willReturn(self);
		given(host.state()).willReturn(ClusterState.empty("test", DefaultLimits.limits()));
		Liveness liveness = new Liveness(self, Duration.ofSeconds(1), host);
		for (int lease = 1; lease <= 10; lease++) {
			liveness.take(CallRequest.newBuilder().setKeepAlive(KeepAlive.newBuilder().addLeaseIds(lease)).build(),
					(reply) -> {
					});
			verify(host).confirmLeadership(any());
		}
		liveness.tick();
		verify(host, times(2)).confirmLeadership(any());
	}

}
