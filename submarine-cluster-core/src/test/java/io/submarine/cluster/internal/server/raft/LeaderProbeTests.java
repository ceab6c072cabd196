package io.submarine.cluster.internal.server.raft;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.util.List;

import io.submarine.cluster.testing.Addresses;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

@Tag("server")
class LeaderProbeTests {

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
