package io.submarine.cluster.internal.server.voters;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.submarine.cluster.testing.TraceFiles;

import static io.submarine.cluster.internal.server.voters.ServerListCluster.addresses;

/**
 * Plays the traces under {@code traces/} on a {@link ServerListCluster} without chance.
 * Lines with {@code >} are commands, and those with {@code <} what the servers do. A
 * server is a letter, followed by its id where that matters. {@link TraceFiles} explains
 * how to regenerate them.
 * <ul>
 * <li>{@code start ab abc}: starts or restarts a and b with the server list a, b, c</li>
 * <li>{@code stop ab}, {@code wipe ab}: stops them; {@code wipe} also empties their
 * disks</li>
 * <li>{@code cut ab}, {@code heal}: separates them from the others, and ends that</li>
 * <li>{@code recover a bc}: calls a recovery at a, with b and c as lost</li>
 * <li>{@code run 5}: lets five seconds pass, and shows each running server</li>
 * </ul>
 */
class VoterTraceTests {

	private static final TraceFiles TRACES = TraceFiles.of(VoterTraceTests.class);

	private static final int ROUNDS_PER_SECOND = 4;

	private final ServerListCluster cluster = new ServerListCluster(0);

	static List<String> names() throws IOException {
		return TRACES.names();
	}

	@ParameterizedTest
	@MethodSource("names")
	void simulatedServersProduceTheEventsRecordedInTheTraceFile(String name) throws IOException {
		List<String> lines = TRACES.read(name);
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
		TRACES.verify(name, played);
	}

	private void play(String[] words) {
		switch (words[0]) {
			case "start" -> addresses(words[1]).forEach((server) -> this.cluster.start(server, addresses(words[2])));
			case "stop" -> addresses(words[1]).forEach(this.cluster::stop);
			case "wipe" -> addresses(words[1]).forEach(this.cluster::wipe);
			case "cut" -> this.cluster.cutOff(addresses(words[1]));
			case "heal" -> this.cluster.cutOff(List.of());
			case "recover" -> {
				String refusal = this.cluster.recover(this.cluster.servers.get(addresses(words[1]).get(0)),
						addresses(words[2]));
				if (refusal != null) {
					this.cluster.events.add("refused: " + refusal);
				}
			}
			case "run" -> run(Integer.parseInt(words[1]));
			default -> throw new IllegalArgumentException("unknown command " + words[0]);
		}
	}

	private void run(int seconds) {
		for (int round = 0; round < seconds * ROUNDS_PER_SECOND; round++) {
			this.cluster.round(Duration.ofSeconds(1).dividedBy(ROUNDS_PER_SECOND), () -> {
			});
		}
		for (ServerListNode server : this.cluster.running()) {
			String role = server.isLeader() ? "leader"
					: server.driver.hasVote() ? "voter" : server.isClient() ? "client" : "no vote";
			this.cluster.events.add("  %s: %s%s".formatted(ServerListNode.names(List.of(server.peer)), role,
					(server.waitingFor != null) ? "; " + server.waitingFor : ""));
		}
	}

}
