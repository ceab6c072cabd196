package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.transport.TransportSettings;

/** A process with a server and nothing else. It ends with the test's JVM. */
public final class ServerMain {

	/** The line on standard input that requests a snapshot. */
	static final String SNAPSHOT = "snapshot";

	/** Printed when the snapshot is on disk. */
	static final String SNAPSHOT_TAKEN = "snapshot taken";

	/** Printed when the snapshot failed, followed by the cause. */
	static final String SNAPSHOT_FAILED = "snapshot failed: ";

	/** Printed when the server has started. */
	static final String STARTED = "server started";

	private ServerMain() {
	}

	public static void main(String[] arguments) throws IOException {
		List<ServerAddress> peers = Arrays.stream(arguments[1].split(",")).map(ServerAddress::parse).toList();
		Path directory = Path.of(arguments[2]).toAbsolutePath();
		ServerFaults faults = new ServerFaults(directory.getParent(), arguments[0]);
		TransportSettings transport = TransportSettings.DEFAULT;
		JRaftClusterServer server = new JRaftClusterServer(
				ServerSettings.builder(ClusterProcesses.CLUSTER, ServerAddress.parse(arguments[0]), peers, directory)
					.electionTimeout(Duration.parse((arguments.length > 3) ? arguments[3] : "PT0.7S"))
					.customizeNodeOptions((options) -> faults.watchLog(options, IdentityFile.read(directory).peer()))
					.build(),
				new TransportSettings(transport.limits(), transport.links(), transport.security(),
						List.of(faults.links())));
		Runtime.getRuntime().addShutdownHook(new Thread(server::stop));
		server.start();
		System.out.println(STARTED);
		obey(server);
	}

	/** Serves requests of the test until its JVM ends. */
	static void obey(JRaftClusterServer server) throws IOException {
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			if (line.equals(SNAPSHOT)) {
				System.out.println(server.takeSnapshot()
					.handle((done, failure) -> (failure != null) ? SNAPSHOT_FAILED + failure : SNAPSHOT_TAKEN)
					.join());
			}
		}
		Runtime.getRuntime().halt(1);
	}

}
