package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.SampleJar;
import io.submarine.cluster.integration.processes.TestFolder;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Follows the steps of {@code docs/server-list.md} with processes of the sample
 * application. The test starts and stops the processes as the StatefulSet controller
 * would, based only on their readiness.
 */
@LongFormOnly
class PodOrderTests {

	private static final int MAX_PODS = 5;

	private static final Duration READY_LIMIT = Duration.ofMinutes(3);

	private final List<Integer> ports = FreePorts.next(2 * MAX_PODS);

	private final TestFolder folder = TestFolder.create("PodOrderTests");

	private final HttpClient http = HttpClient.newHttpClient();

	private final List<Pod> pods = new ArrayList<>();

	private final Workload load = new Workload();

	@RegisterExtension
	final AfterEachCallback end = (context) -> {
		this.pods.forEach((pod) -> pod.process().killAll());
		this.folder.close(context.getExecutionException().isPresent());
		this.load.end();
	};

	@Test
	@Timeout(1200)
	void statefulSetGrowsAndShrinksAndNoCallFails() throws Exception {
		apply(3, 3);
		try (NetworkConnector connector = new NetworkConnector(ClusterProcesses.CLUSTER, "client",
				TransportSettings.DEFAULT);
				RoutedClusterClient client = new RoutedClusterClient(
						ClientSettings.of(ClusterProcesses.CLUSTER, "client", addresses(3)), connector, null)) {
			client.start();
			ClusterMetadataTemplate metadata = MetadataTemplates.of(client);
			this.load.start(metadata, 1, 1);
			apply(5, 5);
			awaitVoters(client, 5);
			apply(5, 3);
			awaitVoters(client, 3);
			awaitReady();
			apply(3, 3);
			// The two remaining servers form a quorum only if the two removed servers are
			// no longer voters.
			stop(0);
			this.load.awaitProgress(100);
			// The same application must also work as a pod of the client Deployment.
			this.pods.set(0, start(0, 3, "client"));
			awaitReady();
			this.load.endAndCheck(metadata);
			assertThat(this.load.failed()).isEmpty();
			LeaderLog.checkFiles(IntStream.range(0, MAX_PODS).mapToObj(this::log).toList());
		}
	}

	/**
	 * Scales to the given number of replicas, and then replaces outdated pods in
	 * descending order. Each replacement waits until all pods are ready.
	 */
	private void apply(int replicas, int listed) {
		while (this.pods.size() < replicas) {
			this.pods.add(start(this.pods.size(), listed, "auto"));
		}
		while (this.pods.size() > replicas) {
			stop(this.pods.size() - 1);
			this.pods.remove(this.pods.size() - 1);
		}
		for (int pod = replicas - 1; pod >= 0; pod--) {
			if (this.pods.get(pod).listed() != listed) {
				awaitReady();
				stop(pod);
				this.pods.set(pod, start(pod, listed, "auto"));
			}
		}
		awaitReady();
	}

	private Pod start(int pod, int listed, String role) {
		String list = addresses(listed).stream().map(ServerAddress::toString).collect(Collectors.joining(","));
		List<String> command = SampleJar.command(List.of("--submarine.server.addr=" + list,
				"--submarine.cluster.self=" + addresses(MAX_PODS).get(pod), "--submarine.cluster.role=" + role,
				// Use a long timeout, because starting pods take CPU time away from the
				// running pods.
				"--submarine.cluster.election-timeout=3s", "--submarine.cluster.data-dir=data-" + pod,
				ClusterProcesses.NO_AUTHENTICATION, "--sample.login=none",
				"--server.port=" + this.ports.get(MAX_PODS + pod)));
		return new Pod(OwnedProcess.start(command, this.folder.path(), log(pod)), listed);
	}

	private Path log(int pod) {
		return this.folder.path().resolve("pod-" + pod + ".log");
	}

	private void stop(int pod) {
		assertThat(this.pods.get(pod).process().terminate(ClusterProcesses.LIMIT)).as("pod %s stopped", pod).isTrue();
	}

	private void awaitReady() {
		await().atMost(READY_LIMIT)
			.pollInterval(Duration.ofMillis(500))
			.ignoreExceptionsInstanceOf(IOException.class)
			.untilAsserted(() -> {
				for (int pod = 0; pod < this.pods.size(); pod++) {
					URI probe = URI.create(
							"http://127.0.0.1:%s/actuator/health/readiness".formatted(this.ports.get(MAX_PODS + pod)));
					HttpResponse<String> answer = this.http.send(HttpRequest.newBuilder(probe).build(),
							HttpResponse.BodyHandlers.ofString());
					assertThat(answer.statusCode()).as("pod %s: %s", pod, answer.body()).isEqualTo(200);
				}
			});
	}

	private void awaitVoters(RoutedClusterClient client, int count) {
		await().atMost(ClusterProcesses.LIMIT)
			.untilAsserted(
					() -> assertThat(client.view().servers()).containsExactlyInAnyOrderElementsOf(addresses(count)));
	}

	private List<ServerAddress> addresses(int count) {
		return IntStream.range(0, count)
			.mapToObj((pod) -> new ServerAddress("127.0.0.1", this.ports.get(pod)))
			.toList();
	}

	private record Pod(OwnedProcess process, int listed) {
	}

}
