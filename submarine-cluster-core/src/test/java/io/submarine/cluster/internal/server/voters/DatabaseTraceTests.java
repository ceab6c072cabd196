package io.submarine.cluster.internal.server.voters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Replays the traces of database mode under {@code database-traces/} on a
 * {@link DatabaseSimulation} with a fixed seed. A line that starts with {@code >} is a
 * command, and the following lines that start with {@code <} show what the instances do.
 * After an intended change, rewrite the traces with {@code -Dtraces.rewrite=true} and
 * review the difference.
 * <ul>
 * <li>{@code scale 3} sets the number of replicas, and {@code roll} starts a rolling
 * update.</li>
 * <li>{@code delete i1} shuts a pod down gracefully. {@code lose i1} destroys its
 * machine.</li>
 * <li>{@code cut i1} partitions a pod from the other pods, and {@code heal} ends the
 * partition.</li>
 * <li>{@code run 5} lets five seconds pass, and then shows each running instance.</li>
 * </ul>
 */
class DatabaseTraceTests {

	private static final Path FOLDER = Path
		.of("src/test/resources/io/submarine/cluster/internal/server/voters/database-traces");

	private final DatabaseSimulation cluster = new DatabaseSimulation(1);

	private final SimulatedDeployment deployment = new SimulatedDeployment(this.cluster, 0);

	static List<String> names() throws IOException {
		try (Stream<Path> files = Files.list(FOLDER)) {
			return files.map((file) -> file.getFileName().toString()).sorted().toList();
		}
	}

	@ParameterizedTest
	@MethodSource("names")
	void simulatedInstancesProduceTheEventsRecordedInTheTraceFile(String name) throws IOException {
		Path file = FOLDER.resolve(name);
		List<String> lines = Files.readAllLines(file);
		List<String> played = new ArrayList<>();
		for (String line : lines) {
			if (!line.startsWith("<")) {
				played.add(line);
			}
			if (line.startsWith("> ")) {
				play(line.substring(2).split(" ", -1));
				this.cluster.events.forEach((event) -> played.add("< " + event));
				this.cluster.events.clear();
			}
		}
		if (Boolean.getBoolean("traces.rewrite")) {
			Files.write(file, played);
		}
		else {
			assertThat(String.join("\n", played)).isEqualTo(String.join("\n", lines));
		}
	}

	private void play(String[] words) {
		switch (words[0]) {
			case "scale" -> this.deployment.replicas = Integer.parseInt(words[1]);
			case "roll" -> this.deployment.roll();
			case "delete" -> this.deployment.evict(pod(words[1]));
			case "lose" -> pod(words[1]).crash();
			case "cut" -> this.cluster.cutOff(List.of(pod(words[1]).address));
			case "heal" -> this.cluster.cutOff(List.of());
			case "run" -> run(seconds(words[1]));
			default -> throw new IllegalArgumentException("Unknown command " + words[0]);
		}
	}

	private static Duration seconds(String number) {
		return Duration.ofSeconds(Long.parseLong(number));
	}

	private DatabaseProcess pod(String name) {
		return this.cluster.processes.stream().filter((pod) -> pod.toString().equals(name)).findFirst().orElseThrow();
	}

	private void run(Duration duration) {
		this.cluster.run(duration);
		for (DatabaseNode instance : this.cluster.running()) {
			String role = instance.isLeader() ? "leader"
					: instance.driver.hasVote() ? "voter" : instance.isClient() ? "standby" : "no vote";
			this.cluster.events.add("  %s: %s%s".formatted(instance, role,
					(instance.waitingFor != null) ? "; " + instance.waitingFor : ""));
		}
	}

}
