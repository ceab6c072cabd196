package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.ReadOptions;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Clients keep working while their servers are removed or recovered. */
@Tag("server")
class ClientsOfChangedClusterTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "test",
			TransportSettings.DEFAULT);

	private final List<RoutedClusterClient> clients = new ArrayList<>();

	private final List<String> watched = new CopyOnWriteArrayList<>();

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@AfterEach
	void stop() {
		this.clients.forEach(RoutedClusterClient::close);
		this.connector.close();
	}

	private ClusterMetadataTemplate client(String list, LocalServer local) {
		RoutedClusterClient client = new RoutedClusterClient(
				ClientSettings.of(TestCluster.NAME, "test", this.cluster.addresses(list)), this.connector, local);
		this.clients.add(client);
		client.start();
		ClusterMetadataTemplate metadata = MetadataTemplates.of(client, new JsonMetadataSerializer(), LIMIT);
		metadata.watchKey("k", String.class, (change) -> this.watched.add(change.key()));
		return metadata;
	}

	private void assertServed(ClusterMetadataTemplate outside, ClusterMetadataTemplate inside) {
		outside.put("k", "v");
		TestCluster.eventually().until(() -> this.watched.size() == 2);
		assertThat(inside.get("k", String.class, ReadOptions.local())).contains("v");
		TestCluster.eventually()
			.until(() -> this.clients.stream().allMatch((client) -> client.view().status() == ClusterStatus.AVAILABLE));
	}

	@Test
	void remoteAndInProcessClientsSwitchToTheNewServerWhenTheirServerIsRemoved() {
		this.cluster.bootstrap("a");
		ClusterMetadataTemplate outside = client("a", null);
		long lease = outside.leases().grant(Duration.ofHours(1));
		this.cluster.bootstrap("ab");
		this.cluster.start("ab", "b");
		ClusterMetadataTemplate inside = client("b", this.cluster.server('a').local());
		this.cluster.awaitClients("a");
		assertServed(outside, inside);
		assertThat(inside.leases().keepAlive(lease)).isPositive();
		this.cluster.stop("a");
		assertThat(outside.leases().keepAlive(lease)).isPositive();
	}

	@Test
	void clientsSwitchToTheRecoveredClusterAndDoNotReturnToTheOldServers() {
		this.cluster.bootstrap("abc");
		JRaftClusterServer survivor = this.cluster.server('a');
		ClusterMetadataTemplate outside = client("abc", null);
		ClusterMetadataTemplate inside = client("abc", survivor.local());
		ClusterLease lease = inside.leases().hold(Duration.ofHours(1));
		this.cluster.stop("bc");
		TestCluster.eventually()
			.ignoreException(IllegalStateException.class)
			.until(() -> survivor.recover(this.cluster.addresses("bc")) != null);
		this.cluster.awaitVoters("a");
		assertServed(outside, inside);
		assertThat(lease.isHeld()).isFalse();

		this.cluster.stop("a");
		this.cluster.start("bc", "abc");
		this.cluster.awaitVoters("abc");
		assertThat(this.cluster.has('b', "k")).isFalse();
		assertThat(outside.withTimeout(Duration.ofMillis(500)).async().get("k", String.class)).failsWithin(LIMIT)
			.withThrowableThat()
			.withCauseInstanceOf(ReadFailedException.class);
	}

	@Test
	void clientCanWriteAfterTheServerRestartsFromAnOlderCopyOfItsDataDirectory(@TempDir Path copy) throws IOException {
		this.cluster.bootstrap("a");
		this.cluster.put("early");
		this.cluster.stop("a");
		FileSystemUtils.copyRecursively(this.cluster.directory('a'), copy);
		this.cluster.roll("aaa", "a");
		ClusterMetadataTemplate client = client("a", null);
		TestCluster.eventually().until(() -> this.clients.get(0).view().leader() != null);
		this.cluster.wipe("a");
		TestCluster.eventually().until(() -> this.clients.get(0).view().leader() == null);
		FileSystemUtils.copyRecursively(copy, this.cluster.directory('a'));
		this.cluster.roll("a", "a");
		assertThat(this.cluster.server('a').view().term()).isLessThan(this.clients.get(0).view().term());
		client.put("k", "v");
		assertThat(this.cluster.has('a', "k")).isTrue();
	}

}
