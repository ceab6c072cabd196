package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.ServerSettings;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.transport.TransportSettings;

/** A process that runs only a server. The process exits when the test's JVM exits. */
public final class ServerMain {

	/** The prefix of the response to each request on standard input. */
	static final String ANSWER = "answer: ";

	/**
	 * If a backup with this name exists next to the data directory, the server restores
	 * it.
	 */
	static final String BACKUP = "backup";

	/** The response after a snapshot has been written to disk. */
	static final String SNAPSHOT_TAKEN = "snapshot taken";

	/** Printed when the server has started. */
	static final String STARTED = "server started";

	private static volatile boolean spinning;

	private ServerMain() {
	}

	public static void main(String[] arguments) throws IOException {
		List<ServerAddress> peers = Arrays.stream(arguments[1].split(",")).map(ServerAddress::parse).toList();
		Path given = Path.of(arguments[2]).toAbsolutePath();
		// A Spring Boot application may have used this directory before, and creates a
		// subdirectory for each cluster.
		Path ofApplication = given.resolve(ClusterProcesses.CLUSTER);
		Path directory = Files.exists(ofApplication) ? ofApplication : given;
		ServerFaults faults = new ServerFaults(given.getParent(), arguments[0]);
		faults.watchMessages();
		Path backup = given.resolveSibling(BACKUP);
		TransportSettings transport = TransportSettings.DEFAULT;
		ServerAddress self = ServerAddress.parse(arguments[0]);
		JRaftClusterServer server = new JRaftClusterServer(
				new ServerSettings(ClusterProcesses.CLUSTER, ClusterProcesses.CLUSTER, self, peers, directory, self,
						Duration.parse((arguments.length > 3) ? arguments[3] : "PT0.7S"), null, Duration.ZERO, true,
						null, TopicLog.DEFAULT_BYTES, SnapshotPolicy.Triggers.DEFAULT, GroupCommit.Limits.DEFAULT,
						64L << 20, Files.exists(backup) ? backup : null,
						(options) -> faults.watchLog(options, IdentityFile.read(directory).peer())),
				new TransportSettings(transport.limits(), transport.links(), faults.links()));
		Runtime.getRuntime().addShutdownHook(new Thread(server::stop));
		server.start();
		System.out.println(STARTED);
		EventLoopWatchdog.startIfEnabled();
		obey(server);
	}

	/** Serves the test's requests from standard input until the test's JVM exits. */
	static void obey(JRaftClusterServer server) throws IOException {
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			System.out.println(ANSWER + answer(server, line.split(" ", 2)));
		}
		Runtime.getRuntime().halt(1);
	}

	private static String answer(JRaftClusterServer server, String[] request) throws IOException {
		try {
			return switch (request[0]) {
				case "snapshot" -> server.takeSnapshot()
					.handle((done, failure) -> (failure != null) ? "snapshot failed: " + failure : SNAPSHOT_TAKEN)
					.join();
				case "transfer" -> server.transferLeadership(ServerAddress.parse(request[1]), Duration.ofSeconds(10))
					.handle((done, failure) -> (failure != null) ? "transfer failed: " + failure : "transferred")
					.join();
				case "exhaust" -> exhaustHeap();
				case "spin" -> spin(Integer.parseInt(request[1]));
				case "waiting" -> String.valueOf(server.voters().waitingFor());
				case "servers" -> server.voters().servers().toString();
				case "recover" ->
					server.recover(Arrays.stream(request[1].split(",")).map(ServerAddress::parse).toList());
				case "backup" -> Files.copy(server.openBackup(false), Path.of(BACKUP)) + " bytes";
				default -> throw new IllegalArgumentException(request[0]);
			};
		}
		catch (IllegalStateException ex) {
			return "refused: " + ex.getMessage();
		}
	}

	/**
	 * Keeps the given number of application threads busy. All of them exit when the
	 * number is set to 0.
	 */
	private static String spin(int threads) {
		spinning = threads > 0;
		for (int i = 0; i < threads; i++) {
			Thread thread = new Thread(() -> {
				while (spinning) {
					Thread.onSpinWait();
				}
			}, "busy-" + i);
			thread.setDaemon(true);
			thread.start();
		}
		return threads + " busy threads";
	}

	static boolean isSpinning() {
		return spinning;
	}

	/** Simulates an application request that exhausts the heap. */
	private static String exhaustHeap() {
		return keepHeapFull(Duration.ofMillis(300).toNanos()) ? "released" : "nothing was kept";
	}

	private static boolean keepHeapFull(long nanos) {
		// The first use of a class needs memory. So the classes of the catch block are
		// used before the heap is full, or that block would throw the error again.
		long pause = Math.max(1, nanos / 10);
		LockSupport.parkNanos(pause);
		Object[] kept = null;
		long end = 0;
		for (int size = 32 << 10; end == 0 || System.nanoTime() - end < 0;) {
			try {
				kept = new Object[] { kept, new byte[size] };
			}
			catch (OutOfMemoryError ex) {
				end = (end == 0) ? System.nanoTime() + nanos : end;
				size = Math.max(1 << 10, size / 4);
				LockSupport.parkNanos(pause);
			}
		}
		return kept != null;
	}

}
