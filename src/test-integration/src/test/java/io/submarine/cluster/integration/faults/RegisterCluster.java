package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.integration.processes.NetworkNamespaces;
import io.submarine.cluster.integration.processes.TestFolder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.util.FileSystemUtils;

import static io.submarine.cluster.integration.faults.FaultInjector.log;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs a {@link RegisterProcess} on each of several hosts, which are numbered network
 * namespaces, and collects their history. The instances have a shared secret, and
 * otherwise the default settings. Not thread-safe.
 */
final class RegisterCluster implements BeforeEachCallback, AfterEachCallback {

	/** The hosts for servers, which suffice to replace one of five. */
	static final List<Integer> SERVER_HOSTS = IntStream.range(0, 6).boxed().toList();

	static final List<Integer> CLIENTS = List.of(6, 7);

	private static final String SECRET = "only-for-the-instances-of-this-test";

	/** Only protects against a cluster that never recovers. */
	private static final Duration LIMIT = Duration.ofMinutes(2);

	private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

	private final NetworkNamespaces network = new NetworkNamespaces("smqrandom" + ProcessHandle.current().pid(),
			SERVER_HOSTS.size() + CLIENTS.size());

	/** The latest process of each host that is in use. */
	private final Map<Integer, RegisterProcess> hosts = new TreeMap<>();

	/** The server list that each host was given. */
	private final Map<Integer, List<Integer>> lists = new HashMap<>();

	private final List<RegisterProcess> processes = new ArrayList<>();

	private TestFolder folder;

	private HistoryRecorder history = new HistoryRecorder();

	private @Nullable String startCommand;

	@Override
	public void beforeEach(ExtensionContext context) {
		this.folder = TestFolder.create(context);
		this.network.make();
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.processes.forEach((each) -> each.process().kill());
		this.network.remove();
		this.folder.close(context.getExecutionException().isPresent());
	}

	/** Kills the instance of a host, if any, and starts one with the given list. */
	void launch(int host, List<Integer> list) throws IOException {
		if (this.hosts.containsKey(host)) {
			kill(host);
		}
		String name = "host-%s-process-%s".formatted(host, this.processes.size());
		log("Starting %s with the list %s".formatted(name, list));
		RegisterProcess started = new RegisterProcess(name, this.folder.path(), this.network.prefix(host),
				List.of("submarine.server.addr=" + String.join(",", addresses(list)),
						"submarine.cluster.security.secret=" + SECRET,
						"submarine.cluster.data-dir=" + dataDirectory(host),
						CLIENTS.contains(host) ? "submarine.cluster.role=client"
								: "submarine.cluster.self=" + addresses(List.of(host)).getFirst()));
		this.processes.add(started);
		this.hosts.put(host, started);
		this.lists.put(host, list);
		if (this.startCommand != null) {
			started.send(this.startCommand);
		}
	}

	void kill(int host) throws IOException {
		on(host).kill(this.history);
	}

	/** Kills the instance of a host, deletes its data, and takes the host out of use. */
	void wipe(int host) throws IOException {
		kill(host);
		FileSystemUtils.deleteRecursively(dataDirectory(host));
		this.hosts.remove(host);
	}

	/** Starts the load on new registers, also on the instances that are started later. */
	void startHistory(int round) {
		long revision = this.hosts.values().stream().mapToLong(RegisterProcess::revision).max().orElseThrow();
		this.history = new HistoryRecorder();
		this.startCommand = "start %s %s".formatted(round, revision);
		this.hosts.values().forEach((each) -> each.send(this.startCommand));
	}

	/** Stops the load, lets each instance verify its watch, and returns the history. */
	HistoryRecorder finishHistory() throws Exception {
		this.startCommand = null;
		for (String command : List.of("stop", "finish")) {
			this.hosts.values().forEach((each) -> each.send(command));
			await("the command " + command,
					() -> this.hosts.values().stream().noneMatch(RegisterProcess::hasPendingCommands));
		}
		return this.history;
	}

	void await(String what, Callable<Boolean> condition) throws Exception {
		assertThat(poll(LIMIT, condition))
			.withFailMessage(
					() -> "Waited for %s in vain for %s s: %s".formatted(what, LIMIT.toSeconds(), this.hosts.values()))
			.isTrue();
	}

	/** Takes in the reports until a condition holds, and returns false at the limit. */
	boolean poll(Duration limit, Callable<Boolean> condition) throws Exception {
		long begun = System.nanoTime();
		while (true) {
			for (RegisterProcess process : this.hosts.values()) {
				process.update(this.history);
			}
			boolean met = condition.call();
			if (met || System.nanoTime() - begun >= limit.toNanos()) {
				return met;
			}
			Thread.sleep(POLL_INTERVAL);
		}
	}

	/** Waits until exactly these hosts vote, and all instances are available. */
	void awaitVoters(List<Integer> voters) throws Exception {
		await("the voters " + voters, () -> hasVoters(voters));
	}

	boolean hasVoters(List<Integer> voters) {
		List<String> expected = addresses(voters);
		return this.hosts.values().stream().allMatch((each) -> each.state().available()) && voters.stream()
			.map((host) -> on(host).state())
			.allMatch((state) -> state.votes() && state.voters().equals(expected));
	}

	RegisterProcess on(int host) {
		return this.hosts.get(host);
	}

	List<Integer> listOf(int host) {
		return this.lists.get(host);
	}

	/** Returns the hosts that are in use. */
	List<Integer> hosts() {
		return List.copyOf(this.hosts.keySet());
	}

	/** Returns the hosts in use that are not those of the clients. */
	List<Integer> servers() {
		return SERVER_HOSTS.stream().filter(this.hosts::containsKey).toList();
	}

	/** Returns all processes, including those that have been killed. */
	List<RegisterProcess> processes() {
		return List.copyOf(this.processes);
	}

	NetworkNamespaces network() {
		return this.network;
	}

	private List<String> addresses(Collection<Integer> list) {
		return list.stream()
			.map((host) -> this.network.addresses(SERVER_HOSTS.size()).get(host).toString())
			.sorted()
			.toList();
	}

	private Path dataDirectory(int host) {
		return this.folder.path().resolve("data-" + host);
	}

}
