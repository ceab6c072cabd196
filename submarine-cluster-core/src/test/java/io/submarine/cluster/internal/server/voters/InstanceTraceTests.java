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
 * Replays the traces of DNS discovery under {@code instance-traces/} on a
 * {@link SimulatedPlatform} with a fixed seed. A line that starts with {@code >} is a
 * command, and the following lines that start with {@code <} show what the instances do.
 * After an intended change, rewrite the traces with {@code -Dtraces.rewrite=true} and
 * review the difference.
 * <ul>
 * <li>{@code scale 3} sets the number of replicas, and {@code roll} starts a rolling
 * update.</li>
 * <li>{@code delete c1} shuts a pod down gracefully. {@code lose c1 20} destroys its
 * machine, after which DNS lists the pod for another 20 seconds.</li>
 * <li>{@code pause} and {@code resume} control whether deleted pods are replaced.</li>
 * <li>{@code cut c1} partitions a pod from the other pods, and {@code heal} ends the
 * partition.</li>
 * <li>{@code delay 40} makes DNS responses 40 seconds old. {@code split} allows two data
 * sets to accept writes.</li>
 * <li>{@code run 5} lets five seconds pass, and then shows each running instance.</li>
 * </ul>
 */
class InstanceTraceTests {

	private static final Path FOLDER = Path
		.of("src/test/resources/io/submarine/cluster/internal/server/voters/instance-traces");

	private final SimulatedPlatform platform = new SimulatedPlatform(1, true);

	private final SimulatedDeployment deployment = new SimulatedDeployment(this.platform, 0);

	static List<String> names() throws IOException {
		try (Stream<Path> files = Files.list(FOLDER)) {
			return files.map((file) -> file.getFileName().toString()).sorted().toList();
		}
	}

	@ParameterizedTest
	@MethodSource("names")
	void instancesBehaveAsRecorded(String name) throws IOException {
		this.platform.reusesAddresses = true;
		Path file = FOLDER.resolve(name);
		List<String> lines = Files.readAllLines(file);
		List<String> played = new ArrayList<>();
		for (String line : lines) {
			if (!line.startsWith("<")) {
				played.add(line);
			}
			if (line.startsWith("> ")) {
				play(line.substring(2).split(" ", -1));
				this.platform.events.forEach((event) -> played.add("< " + event));
				this.platform.events.clear();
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
			case "roll" -> this.deployment.release = this.deployment.release.next();
			case "pause" -> this.deployment.paused = true;
			case "resume" -> this.deployment.paused = false;
			case "delete" -> pod(words[1]).delete();
			case "lose" -> pod(words[1]).loseMachine(seconds(words[2]));
			case "cut" -> this.platform.cutOff(pod(words[1]));
			case "heal" -> this.platform.cutOff();
			case "delay" -> this.platform.dns.delay(seconds(words[1]), seconds(words[1]));
			case "split" -> this.platform.checksDataSets = false;
			case "run" -> run(seconds(words[1]));
			default -> throw new IllegalArgumentException("Unknown command " + words[0]);
		}
	}

	private static Duration seconds(String number) {
		return Duration.ofSeconds(Long.parseLong(number));
	}

	private SimulatedContainer pod(String name) {
		return this.platform.containers.stream().filter((pod) -> pod.toString().equals(name)).findFirst().orElseThrow();
	}

	private void run(Duration duration) {
		this.platform.run(duration);
		for (SimulatedInstance instance : this.platform.running()) {
			String role = instance.isLeader() ? "leader"
					: instance.driver.hasVote() ? "voter" : instance.isClient() ? "standby" : "no vote";
			this.platform.events.add("  %s: %s%s".formatted(instance, role,
					(instance.waitingFor != null) ? "; " + instance.waitingFor : ""));
		}
	}

}
