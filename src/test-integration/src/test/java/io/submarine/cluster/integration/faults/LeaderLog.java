package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import io.submarine.cluster.integration.processes.ClusterProcesses;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads the logs of the servers, and checks that no term has two leaders. */
final class LeaderLog {

	private static final Pattern LEADER = Pattern.compile("is led by (\\S+) in term (\\d+)");

	private final ClusterProcesses cluster;

	/** How much of each server's log has been read. */
	private final Map<Integer, Integer> checked = new HashMap<>();

	private Set<Integer> excluded = Set.of();

	LeaderLog(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	/** Leaves out servers that belong to another cluster. */
	void exclude(Integer... servers) {
		this.excluded = Set.of(servers);
	}

	/**
	 * Checks the log lines written since the last call, and returns the terms that they
	 * mention. Earlier lines are ignored, because terms restart at 1 when a cluster is
	 * bootstrapped or recovered.
	 */
	Set<String> check() throws IOException {
		StringBuilder news = new StringBuilder();
		for (int server = 0; server < this.cluster.size(); server++) {
			if (!this.excluded.contains(server)) {
				String log = this.cluster.log(server);
				news.append(log.substring(this.checked.getOrDefault(server, 0))).append('\n');
				this.checked.put(server, log.length());
			}
		}
		return check(news);
	}

	/**
	 * Asserts that the given logs mention a leader, and that no term has two leaders.
	 */
	static void checkFiles(List<Path> logs) throws IOException {
		StringBuilder all = new StringBuilder();
		for (Path log : logs) {
			all.append(Files.readString(log)).append('\n');
		}
		assertThat(check(all)).isNotEmpty();
	}

	private static Set<String> check(CharSequence logs) {
		Map<String, Set<String>> leaders = new HashMap<>();
		LEADER.matcher(logs)
			.results()
			.forEach((line) -> leaders.computeIfAbsent(line.group(2), (term) -> new HashSet<>()).add(line.group(1)));
		assertThat(leaders).allSatisfy((term, servers) -> assertThat(servers).as("term " + term).hasSize(1));
		return leaders.keySet();
	}

}
