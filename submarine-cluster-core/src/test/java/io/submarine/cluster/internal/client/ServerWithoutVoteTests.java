package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Query.Consistency;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ServerWithoutVoteTests {

	private final ScriptedServers servers = new ScriptedServers(3);

	/** The only server in the client's server list. */
	private final ScriptedServer listed = this.servers.server(1);

	private RoutedClusterClient client;

	private void start(LocalServer local) {
		this.client = new RoutedClusterClient(TestSettings.of("flock", "m", List.of(this.listed.address()))
			.statusInterval(Duration.ofMillis(50))
			.build(), this.servers, local);
		this.client.start();
		MetadataTemplates.of(this.client).watch("watched/", String.class, (change) -> {
		});
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	private static ConditionFactory await() {
		return Awaitility.await().pollInterval(Duration.ofMillis(10));
	}

	private void assertOthersServe() {
		await().until(() -> this.listed.streams() == 0
				&& this.servers.server(0).streams() + this.servers.server(2).streams() == 1);
		Calls.put(this.client, "a");
		assertThat(Calls.get(this.client, "a", Consistency.LOCAL, Calls.LIMIT).join().getGet().hasEntry()).isTrue();
		assertThat(this.client.keepAlive(List.of(77L), Calls.LIMIT).join()).containsExactly(0L);
		assertThat(this.client.localServer()).isNull();
	}

	@Test
	void instanceActsAsAClientUntilItsLocalServerIsAVoterAgain() {
		start(this.servers.local(1));
		this.listed.removed = true;
		assertOthersServe();
		assertThat(this.client.view().role()).isEqualTo(RaftRole.CLIENT);
		assertThat(this.client.view().status()).isEqualTo(ClusterStatus.AVAILABLE);
		assertThat(this.client.view().detail()).isNull();
		this.listed.removed = false;
		await().until(() -> this.listed.streams() == 1);
		assertThat(this.client.view().role()).isEqualTo(RaftRole.FOLLOWER);
		assertThat(this.client.localServer()).isNotNull();
	}

	@Test
	void unavailableInstanceReportsWhyItsLocalServerIsNotAVoter() {
		this.listed.removed = true;
		start(this.servers.local(1));
		this.servers.server(0).kill();
		this.servers.server(2).kill();
		await().until(() -> this.client.view().status() == ClusterStatus.UNAVAILABLE);
		assertThat(this.client.view().detail()).contains("no server is responding", "it was removed");
	}

	@Test
	void instanceUsesRemoteServersAndReportsStartingWhileItsLocalServerStarts() {
		this.listed.starting = true;
		start(this.servers.local(1));
		assertOthersServe();
		assertThat(this.client.view().status()).isEqualTo(ClusterStatus.STARTING);
		this.listed.starting = false;
		await().until(() -> this.listed.streams() == 1);
	}

	@Test
	void clientFollowsTheLeaderHintOfAServerThatIsStillStarting() {
		this.listed.starting = true;
		this.listed.peers = List.of();
		start(null);
		assertOthersServe();
	}

	@Test
	void clientDiscoversTheClusterThroughThePeerListOfARemovedServer() {
		this.listed.removed = true;
		this.listed.hints = false;
		start(null);
		assertOthersServe();
	}

	@Test
	void clientFindsTheNewLeaderWhenItsOnlyConfiguredServerIsRemovedAndKnowsNoPeers() {
		this.servers.elect(1);
		start(null);
		this.listed.removed = true;
		this.listed.hints = false;
		this.listed.peers = List.of(this.listed.address());
		this.servers.elect(2);
		assertOthersServe();
	}

}
