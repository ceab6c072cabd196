package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.ListeningServerMain;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.NetworkNamespaces;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests three machines that each resolve their own host name to 127.0.1.1, which is the
 * default on Debian.
 */
@LongFormOnly
@EnabledIf(value = "io.submarine.cluster.integration.processes.NetworkNamespaces#areAllowed",
		disabledReason = "needs root, the command ip and network namespaces")
class OwnNameIsLoopbackTests {

	private static final String SECRET = "only-for-the-instances-of-this-test";

	private static final List<String> WITH_HOSTS_FILE = List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=hosts");

	private final NetworkNamespaces network = new NetworkNamespaces("smqname" + ProcessHandle.current().pid());

	private final List<OwnedProcess> processes = new ArrayList<>();

	@TempDir
	private Path folder;

	@AfterEach
	void end() {
		this.processes.forEach(OwnedProcess::kill);
		this.network.remove();
	}

	@Test
	void serversFormAClusterAlthoughEachResolvesItsOwnHostNameToLoopback() throws IOException {
		this.network.make();
		WorkloadProcess load = WorkloadProcess.start(
				Stream.concat(this.network.clientPrefix().stream(), WITH_HOSTS_FILE.stream()).toList(),
				machine("client", -1), "n0,n1,n2", SECRET);
		this.processes.add(load.process());
		List<Path> logs = List.of(start(0), start(1), start(2));
		await().atMost(ClusterProcesses.LIMIT)
			.untilAsserted(() -> logs
				.forEach((log) -> assertThat(log).content().contains("all network interfaces", "is AVAILABLE")));
		load.awaitProgress();
		load.endAndCheck();
		LeaderLog.checkFiles(logs);
	}

	/**
	 * Creates a directory with a hosts file that maps the given server's name to a
	 * loopback address.
	 */
	private Path machine(String name, int server) throws IOException {
		Path machine = Files.createDirectory(this.folder.resolve(name));
		Files.write(machine.resolve("hosts"),
				IntStream.range(0, 3)
					.mapToObj((each) -> "%s n%2$s N%2$s"
						.formatted((each == server) ? "127.0.1.1" : this.network.addresses(3).get(each).host(), each))
					.toList());
		return machine;
	}

	private Path start(int server) throws IOException {
		Path machine = machine("server-" + server, server);
		List<String> command = new ArrayList<>(this.network.prefix(server));
		command.addAll(WITH_HOSTS_FILE);
		command.addAll(Jvm.quickCommand(ListeningServerMain.class, "", "n0,n1,n2", "data",
				"--submarine.cluster.security.secret=" + SECRET));
		Path log = machine.resolve("server.log");
		this.processes.add(OwnedProcess.start(command, machine, log));
		return log;
	}

}
