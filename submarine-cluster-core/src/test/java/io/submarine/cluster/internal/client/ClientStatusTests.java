package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ClientStatusTests {

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			TestSettings.of("flock", "m", this.servers.addresses()).statusInterval(Duration.ofMillis(50)).build(),
			this.servers, null);

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	private ClusterStatus status() {
		return this.client.view().status();
	}

	@Test
	void clientStatusReflectsStartupQuorumLossAndUnreachableServers() {
		assertThat(status()).isEqualTo(ClusterStatus.STOPPED);
		this.servers.addresses().forEach((address) -> this.servers.server(address).kill());
		this.client.start();
		assertThat(status()).isEqualTo(ClusterStatus.STARTING);
		assertThat(this.client.view().detail()).isEqualTo("no server has responded yet");
		this.servers.addresses().forEach((address) -> this.servers.server(address).revive());
		Awaitility.await().until(() -> status() == ClusterStatus.AVAILABLE);
		this.servers.addresses().forEach((address) -> this.servers.server(address).lonely = true);
		Awaitility.await().until(() -> status() == ClusterStatus.READ_ONLY);
		this.servers.addresses().forEach((address) -> this.servers.server(address).kill());
		Awaitility.await().until(() -> status() == ClusterStatus.UNAVAILABLE);
		assertThat(this.client.view().detail()).isEqualTo("no server is responding");
	}

	@Test
	void clientReportsReadOnlyWhileItCanReachOnlyFollowers() {
		this.servers.elect(2);
		this.client.start();
		Calls.put(this.client, "a");
		ScriptedServer leader = this.servers.server(this.servers.addresses().get(2));
		leader.kill();
		Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> status() == ClusterStatus.READ_ONLY);
		assertThat(this.client.view().detail()).contains("cannot reach the Raft leader " + leader.address());
		leader.revive();
		Awaitility.await().until(() -> status() == ClusterStatus.AVAILABLE);
	}

	@Test
	void clusterViewContainsLeaderTermRevisionAndPeers() {
		this.servers.elect(2);
		this.client.start();
		Calls.put(this.client, "a");
		var view = this.client.view();
		assertThat(view.cluster()).isEqualTo("flock");
		assertThat(view.self()).isEqualTo("m");
		assertThat(view.role()).isEqualTo(RaftRole.CLIENT);
		assertThat(view.leader()).isEqualTo(this.servers.addresses().get(2));
		assertThat(view.term()).isEqualTo(2);
		assertThat(view.revision()).isEqualTo(1);
		assertThat(view.servers()).isEqualTo(this.servers.addresses());
		assertThat(view.staleness()).isBetween(Duration.ZERO, Duration.ofMinutes(1));
	}

}
