package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.RegistryPoller;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class DatabaseClientModeTests {

	@Test
	void clientInDatabaseModeRejectsAServerThatUsesAServerList() {
		RegistryPoller poller = mock(RegistryPoller.class);
		given(poller.settings()).willReturn(
				new DatabaseSettings("flock", "flock", null, "host", Duration.ofSeconds(30), Duration.ofSeconds(9)));
		try (ScriptedServers servers = new ScriptedServers(1);
				RoutedClusterClient client = new RoutedClusterClient(ClientSettings.of("flock", "client", List.of()),
						servers, null, poller)) {
			given(poller.addresses()).willReturn(servers.addresses());
			client.start();
			await().untilAsserted(() -> assertThat(client.view().detail()).contains("set to a server list"));
			assertThat(client.view().status()).isEqualTo(ClusterStatus.UNAVAILABLE);
		}
	}

}
