package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.ListeningServerMain;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.ServerMain;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests server host names that change their IP address, become resolvable late, or
 * resolve to loopback.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs more than one loopback address")
class ServerMovedTests {

	private static final String NAME = "a.test";

	private static final List<String> WITH_HOSTS_FILE = List.of("env",
			"JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=hosts -Dsun.net.inetaddr.ttl=0 -Djava.security.properties=security");

	private final List<OwnedProcess> processes = new ArrayList<>();

	@TempDir
	private Path folder;

	@BeforeEach
	void cacheUnknownNamesBriefly() throws IOException {
		Files.writeString(this.folder.resolve("security"), "networkaddress.cache.negative.ttl=1");
	}

	@AfterEach
	void end() {
		this.processes.forEach(OwnedProcess::kill);
	}

	@Test
	void clientReconnectsWhenTheServerHostNameResolvesToANewAddress() throws IOException {
		String address = NAME + ":" + FreePorts.next();
		name("127.0.0.2");
		OwnedProcess server = start(ServerMain.class, address, address, "data");
		WorkloadProcess load = startLoad(address);
		load.awaitProgress();
		server.kill();
		name("127.0.0.3");
		start(ServerMain.class, address, address, "data");
		load.awaitProgress();
		load.endAndCheck();
	}

	/** The client starts before the server's name is in the DNS. */
	@Test
	void clientConnectsOnceTheServerHostNameBecomesResolvable() throws IOException {
		String address = NAME + ":" + FreePorts.next();
		Files.createFile(this.folder.resolve("hosts"));
		WorkloadProcess load = startLoad(address);
		await("a failure").atMost(ClusterProcesses.LIMIT)
			.until(() -> Files.readString(load.log()).contains("cannot resolve the host name " + NAME));
		name("127.0.0.2");
		start(ServerMain.class, address, address, "data");
		load.awaitProgress();
		load.endAndCheck();
	}

	@Test
	void serverStartupWaitsUntilItsOwnHostNameResolves() throws IOException {
		Files.createFile(this.folder.resolve("hosts"));
		String address = NAME + ":" + FreePorts.next();
		WorkloadProcess load = startLoad(address);
		start(ListeningServerMain.class, "", address, "data", ClusterProcesses.NO_AUTHENTICATION);
		awaitLogged("Waiting for host names that cannot be resolved yet and may belong to this machine: " + NAME);
		name("127.0.0.2");
		awaitLogged(ListeningServerMain.LISTENING);
		load.awaitProgress();
		load.endAndCheck();
	}

	@Test
	void clientExitsWhenAListedHostNameResolvesToItsMachineAndRestartsAsAServer() throws IOException {
		String list = "--submarine.server.addr=" + NAME + ":" + FreePorts.next();
		name("233.252.0.1");
		OwnedProcess client = start(PlainMain.class, list, "--submarine.cluster.data-dir=data");
		awaitLogged(PlainMain.class, "This instance is a client");

		name("127.0.0.2");

		assertThat(client.awaitEnd(ClusterProcesses.LIMIT)).hasValue(1);
		assertThat(log(PlainMain.class)).content().contains("now belongs to this machine");
		start(PlainMain.class, list, "--submarine.cluster.data-dir=data");
		awaitLogged(PlainMain.class, "only listed address");
	}

	/** The port is never bound, because startup fails first. */
	@Test
	void hostNameResolvingToLoopbackSelectsAllInterfacesAndThereforeRequiresSecurity() throws IOException {
		name("127.0.1.1");
		start(ListeningServerMain.class, "", NAME + ",233.252.0.1,233.252.0.2", "data");
		awaitLogged(
				"listens on all network interfaces because its host name resolves to a loopback address on this machine");
		awaitLogged("can connect to 0.0.0.0:6060");
	}

	private void awaitLogged(String text) {
		awaitLogged(ListeningServerMain.class, text);
	}

	private void awaitLogged(Class<?> main, String text) {
		await().atMost(ClusterProcesses.LIMIT).untilAsserted(() -> assertThat(log(main)).content().contains(text));
	}

	/** Writes the hosts file that the JVMs of this test read at each look-up. */
	private void name(String address) throws IOException {
		// DNS is case-insensitive, but the JDK matches the hosts file case-sensitively,
		// so list every spelling.
		Stream<String> spellings = Stream.of("");
		for (int at = 0; at < NAME.length(); at++) {
			char letter = NAME.charAt(at);
			spellings = spellings.flatMap((start) -> Stream.of(start + letter, start + Character.toUpperCase(letter)));
		}
		Files.write(this.folder.resolve("hosts"), spellings.distinct().map((name) -> address + " " + name).toList());
	}

	private OwnedProcess start(Class<?> main, String... arguments) {
		List<String> command = new ArrayList<>(WITH_HOSTS_FILE);
		command.addAll(Jvm.quickCommand(main, arguments));
		OwnedProcess started = OwnedProcess.start(command, this.folder, log(main));
		this.processes.add(started);
		return started;
	}

	private Path log(Class<?> main) {
		return this.folder.resolve(main.getSimpleName() + ".log");
	}

	private WorkloadProcess startLoad(String address) {
		WorkloadProcess load = WorkloadProcess.start(WITH_HOSTS_FILE, this.folder, address);
		this.processes.add(load.process());
		return load;
	}

	/**
	 * An application that can run as a server or a client. It exits when the test JVM
	 * exits.
	 */
	@ImportAutoConfiguration(ClusterAutoConfiguration.class)
	public static class PlainMain {

		public static void main(String[] arguments) throws IOException {
			new SpringApplicationBuilder(PlainMain.class).web(WebApplicationType.NONE).run(arguments);
			System.in.transferTo(OutputStream.nullOutputStream());
			Runtime.getRuntime().halt(2);
		}

	}

}
