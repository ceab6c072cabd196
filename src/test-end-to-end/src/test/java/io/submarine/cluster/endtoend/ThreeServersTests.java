package io.submarine.cluster.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.submarine.cluster.endtoend.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs three servers in separate processes and kills the Raft leader. The servers write
 * their logs to the directory that contains the test reports.
 */
class ThreeServersTests {

	private final List<ServerProcess> servers = new ArrayList<>();

	@BeforeEach
	void startServers(@TempDir Path data) throws IOException {
		Path logs = Files.createDirectories(Path.of("target/surefire-reports").toAbsolutePath());
		List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		for (String address : addresses) {
			String name = "server-" + (this.servers.size() + 1);
			this.servers.add(new ServerProcess(address, String.join(",", addresses), data.resolve(name),
					logs.resolve(getClass().getName() + "-" + name + ".log"), jvmOptions()));
		}
	}

	/**
	 * Denies Unsafe on the first server. The other servers keep the default, because a
	 * library that merely tries to use Unsafe causes a warning only with the default.
	 */
	private List<String> jvmOptions() {
		return this.servers.isEmpty() ? List.of("--sun-misc-unsafe-memory-access=deny") : List.of();
	}

	@AfterEach
	void killServers() {
		this.servers.forEach(ServerProcess::kill);
	}

	@Test
	void valuesLocksAndJobsSurviveTheLossOfTheLeader() throws IOException {
		this.servers.get(0).call("put greeting hello");
		assertThat(responses("get greeting")).containsExactly("hello", "hello", "hello");
		await("three voters").until(() -> responses("voters").equals(List.of("3", "3", "3")));
		assertEachRunIsOnOneServer();

		ServerProcess leader = await("a leader")
			.until(() -> this.servers.stream().filter((server) -> server.call("role").equals("LEADER")).findAny(),
					Optional::isPresent)
			.orElseThrow();
		long firstToken = acquireLock(leader);
		assertThat(responses("lock report")).containsOnly("busy");

		leader.kill();
		this.servers.remove(leader);
		assertThat(leader.jvmWarnings()).isEmpty();

		assertThat(responses("get greeting")).containsExactly("hello", "hello");
		this.servers.get(0).call("put greeting again");
		assertThat(responses("get greeting")).containsExactly("again", "again");
		assertThat(acquireLock(this.servers.get(0))).isGreaterThan(firstToken);
		assertThat(this.servers.get(1).call("lock report")).isEqualTo("busy");
		assertEachRunIsOnOneServer();
		for (ServerProcess server : this.servers) {
			assertThat(server.jvmWarnings()).isEmpty();
		}
	}

	/** Waits until the server holds the lock, and returns the fencing token. */
	private static long acquireLock(ServerProcess server) {
		return Long
			.parseLong(await("the lock").until(() -> server.call("lock report"), (token) -> !token.equals("busy")));
	}

	private void assertEachRunIsOnOneServer() {
		int before = runs().size();
		assertThat(await("three runs of the job").until(this::runs, (runs) -> runs.size() >= before + 3))
			.doesNotHaveDuplicates();
	}

	/** Returns the scheduled times for which the servers have run the job. */
	private List<String> runs() {
		return responses("runs").stream()
			.flatMap(Pattern.compile(" ")::splitAsStream)
			.filter((time) -> !time.isEmpty())
			.toList();
	}

	private List<String> responses(String command) {
		return this.servers.stream().map((server) -> server.call(command)).toList();
	}

}
