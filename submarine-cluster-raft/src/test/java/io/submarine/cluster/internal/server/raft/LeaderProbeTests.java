package io.submarine.cluster.internal.server.raft;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.testing.Addresses;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

@Tag("server")
class LeaderProbeTests {

	private static final Duration SILENCE = Duration.ofSeconds(10);

	private final ServerAddress leader = Addresses.onLoopback(1).get(0);

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final RaftNode node = mock(RaftNode.class);

	private final JRaftNode own = mock(JRaftNode.class);

	private final LeaderProbe probe = new LeaderProbe(this.node, () -> this.leader, this.time.newLoop("timer"),
			Runnable::run, Duration.ofSeconds(8).multipliedBy(RaftSettings.HEARTBEATS));

	@BeforeEach
	void followLeaderWhosePortIsClosed() {
		given(this.node.peer()).willReturn(this.own);
		given(this.own.getLeaderId()).willReturn(PeerIds.of(this.leader));
		receiveHeartbeat();
	}

	private void receiveHeartbeat() {
		given(this.node.lastContactNanos()).willReturn(this.time.nanoTime());
	}

	@Test
	void leaderIsProbedAsSoonAsItsConnectionIsLost() {
		this.probe.connectionFailed(this.leader, true);
		verify(this.own).leaderDown();
	}

	@Test
	void refusedConnectionsAreIgnoredUntilAHeartbeatIsOverdue() {
		for (int attempt = 0; attempt < 3; attempt++) {
			receiveHeartbeat();
			this.probe.connectionFailed(this.leader, false);
			this.time.advance(SILENCE.minusMillis(1));
		}
		verify(this.own, never()).leaderDown();
		this.time.advance(Duration.ofMillis(2));
		verify(this.own).leaderDown();
	}

	@Test
	void successorThatIsElectedDuringTheProbeIsNotReportedAsDown() {
		given(this.own.getLeaderId()).willReturn(PeerIds.of(this.leader), new PeerId("127.0.0.1", 1));
		this.probe.connectionFailed(this.leader, true);
		verify(this.own, never()).leaderDown();
	}

	@Test
	void crashedLeaderIsNoticedInAJvmWithASocksProxy() {
		ProxySelector socks = mock(ProxySelector.class);
		given(socks.select(any())).willReturn(List.of(new Proxy(Proxy.Type.SOCKS,
				new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()))));
		ProxySelector before = ProxySelector.getDefault();
		ProxySelector.setDefault(socks);
		try {
			assertThat(LeaderProbe.refusesConnections(Addresses.onLoopback(1).get(0), 5_000)).isTrue();
		}
		finally {
			ProxySelector.setDefault(before);
		}
	}

}
