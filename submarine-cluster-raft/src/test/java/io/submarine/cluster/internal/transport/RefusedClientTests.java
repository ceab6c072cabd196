package io.submarine.cluster.internal.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.security.SharedSecret;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that calls fail immediately if all servers reject the client, but wait if an
 * unreachable server might still accept the client.
 */
@Tag("server")
class RefusedClientTests {

	private static final String OLD = "the old secret of the cluster";

	private static final String NEW = "the new secret of the cluster";

	private static final Duration LIMIT = Duration.ofMinutes(5);

	private static final Duration SOON = Duration.ofSeconds(60);

	private final Loopback loopback = new Loopback(Secrets.settings(OLD));

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	private ClusterPort server(ServerAddress address, TransportSettings settings) {
		return this.loopback.port(new ScriptedService(RefusedClientTests::lead), address, settings);
	}

	private static void lead(CallRequest request, ReplyReceiver receiver) {
		CallReply.Builder reply = CallReply.newBuilder().setId(request.getId());
		receiver.onReply((request.hasQuery() ? reply.setQuery(QueryReply.getDefaultInstance())
				: reply.setStatus(StatusReply.newBuilder()
					.setSelf("127.0.0.1:1")
					.setRole("LEADER")
					.setStatus(ClusterStatus.AVAILABLE.name())))
			.build());
	}

	private RoutedClusterClient client(String cluster, TransportSettings settings, ServerAddress... servers) {
		RoutedClusterClient client = new RoutedClusterClient(ClientSettings.of(cluster, "m", List.of(servers)),
				this.loopback.connector(cluster, settings), null);
		this.loopback.atEnd(client::close);
		client.start();
		return client;
	}

	private static CompletableFuture<QueryReply> get(RoutedClusterClient client) {
		return client.query("get 'a'", Query.newBuilder().setGet(Get.newBuilder().setKey("a")).build(), LIMIT);
	}

	private static void assertRefused(RoutedClusterClient client, String reason) {
		var change = client.write("delete 'a'", Command.newBuilder().setDelete(Delete.newBuilder().setKey("a")).build(),
				LIMIT);
		assertThat(get(client)).failsWithin(SOON)
			.withThrowableThat()
			.havingCause()
			.isInstanceOf(ReadFailedException.class)
			.withMessageContaining(reason);
		assertThat(change).failsWithin(SOON)
			.withThrowableThat()
			.havingCause()
			.satisfies(notApplied(Reason.NO_QUORUM))
			.withMessageStartingWith("delete 'a' was not applied: all servers reject connections from this instance; ")
			.withMessageContaining(reason)
			.withMessageContaining("submarine.cluster.security");
		assertThat(client.view().detail()).contains(reason);
	}

	@Test
	void callsFailFastWithAWrongSecretAndSucceedOnceTheServerAddsThatSecret() {
		List<String> known = new CopyOnWriteArrayList<>(List.of(OLD));
		ClusterPort port = server(Loopback.ANY_PORT, Loopback.settings(new SharedSecret(() -> known)));
		RoutedClusterClient client = client(Loopback.CLUSTER, Secrets.settings(NEW), Loopback.address(port));
		assertRefused(client, "in common with this instance");
		known.add(NEW);
		Loopback.soon().until(() -> get(client).handle((reply, failure) -> failure == null).get());
	}

	@Test
	void callsFailFastWhenTheServerBelongsToAnotherCluster() {
		ClusterPort port = server(Loopback.ANY_PORT, TransportSettings.DEFAULT);
		assertRefused(client("workbench-server", TransportSettings.DEFAULT, Loopback.address(port)),
				"the server does not belong to cluster 'workbench-server'");
	}

	@Test
	void callsWaitForAServerThatRestartsWithTheNewSecret() {
		ClusterPort old = server(Loopback.ANY_PORT, Secrets.settings(OLD));
		ClusterPort stopped = server(Loopback.ANY_PORT, Secrets.settings(OLD));
		ServerAddress restarting = Loopback.address(stopped);
		stopped.close();
		RoutedClusterClient client = client(Loopback.CLUSTER, Secrets.settings(NEW), Loopback.address(old), restarting);
		CompletableFuture<QueryReply> read = get(client);
		Loopback.soon().until(() -> Loopback.refused(old) > 3);
		assertThat(read).isNotDone();
		server(restarting, Secrets.settings(NEW));
		assertThat(read).succeedsWithin(SOON);
	}

}
