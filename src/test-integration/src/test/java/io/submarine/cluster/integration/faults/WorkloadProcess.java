package io.submarine.cluster.integration.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.security.SharedSecret;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs a {@link Workload} in a separate process, for tests whose client needs a different
 * hosts file or network than this JVM.
 */
record WorkloadProcess(OwnedProcess process, Path log) {

	private static final String DONE = "done: ";

	private static final int CALLS = 10;

	/**
	 * Starts a process that runs the workload.
	 * @param prefix what its command line begins with
	 * @param arguments the list of servers, and their secret if they have one
	 */
	static WorkloadProcess start(List<String> prefix, Path folder, String... arguments) {
		List<String> command = new ArrayList<>(prefix);
		command.addAll(Jvm.quickCommand(WorkloadProcess.class, arguments));
		Path log = folder.resolve("workload.log");
		return new WorkloadProcess(OwnedProcess.start(command, folder, log), log);
	}

	/** Waits until more writes and reads have succeeded. */
	void awaitProgress() throws IOException {
		ask(Request.PROGRESS);
	}

	/** Stops the workload and checks its history. */
	void endAndCheck() throws IOException {
		ask(Request.CHECK);
	}

	private void ask(Request request) throws IOException {
		int before = answers().size();
		this.process.send(request.name());
		await(request.name()).atMost(ClusterProcesses.LIMIT.multipliedBy(2))
			.until(() -> !this.process.isAlive() || answers().size() > before);
		assertThat(answers()).as(Files.readString(this.log)).hasSize(before + 1);
	}

	private List<String> answers() throws IOException {
		return Files.readAllLines(this.log).stream().filter((line) -> line.startsWith(DONE)).toList();
	}

	/** Runs the workload until a check fails or the test JVM exits. */
	public static void main(String[] arguments) throws IOException, InterruptedException {
		List<ServerAddress> servers = Stream.of(arguments[0].split(",")).map(ServerAddress::parse).toList();
		TransportSettings plain = TransportSettings.DEFAULT;
		TransportSettings transport = (arguments.length > 1)
				? new TransportSettings(plain.limits(), plain.links(), new SharedSecret(() -> List.of(arguments[1])))
				: plain;
		RoutedClusterClient client = new RoutedClusterClient(
				ClientSettings.of(ClusterProcesses.CLUSTER, "workload", servers),
				new NetworkConnector(ClusterProcesses.CLUSTER, "workload", transport), null);
		client.start();
		ClusterMetadataTemplate metadata = MetadataTemplates.of(client);
		Workload load = new Workload().start(metadata, 1, 1);
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			if (Request.valueOf(line) == Request.PROGRESS) {
				load.awaitProgress(CALLS);
			}
			else {
				load.endAndCheck(metadata);
			}
			System.out.println(DONE + line);
		}
	}

	private enum Request {

		PROGRESS, CHECK

	}

}
