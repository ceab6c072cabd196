package io.submarine.cluster.integration.faults;

import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The leader is killed while fifty clients write. All run in this JVM, each with its own
 * connection, session and thread.
 */
@ExtendWith(SharedCluster.class)
class FiftyClientsTests {

	private static final int CLIENTS = 50;

	private static final int KILLS = FaultForm.choose(1, 5);

	private static final int PUTS = 5;

	private final ClusterProcesses cluster;

	FiftyClientsTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void allClientsFailOverToTheNewLeaderWithoutLostOrDuplicatedWrites() throws InterruptedException {
		List<CountingClient> clients = IntStream.range(0, CLIENTS)
			.mapToObj((number) -> new CountingClient(this.cluster.client("client-" + number), "counted/" + number))
			.toList();
		clients.forEach(CountingClient::start);
		try {
			awaitProgress(clients);
			for (int kill = 0; kill < KILLS; kill++) {
				int leader = this.cluster.leader();
				this.cluster.process(leader).kill();
				awaitProgress(clients);
				this.cluster.restart(leader);
				this.cluster.awaitCaughtUp(leader);
			}
		}
		finally {
			clients.forEach(CountingClient::end);
		}
		for (CountingClient client : clients) {
			client.join();
			assertThat(client.problems()).isEmpty();
		}
	}

	/** Waits until each client has written a few more values. */
	private static void awaitProgress(List<CountingClient> clients) {
		List<Long> goals = clients.stream().map((client) -> client.acknowledged() + PUTS).toList();
		await("progress of all clients").atMost(ClusterProcesses.LIMIT)
			.until(() -> IntStream.range(0, CLIENTS)
				.allMatch((number) -> clients.get(number).acknowledged() >= goals.get(number)
						|| !clients.get(number).problems().isEmpty()));
	}

}
