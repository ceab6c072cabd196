package io.submarine.cluster.integration.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.integration.faults.Journal.Entry;
import io.submarine.cluster.integration.faults.RegisterLoad.Operation;
import io.submarine.cluster.integration.faults.RegisterLoad.Success;
import io.submarine.cluster.integration.processes.LockingMain;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;

/**
 * A Spring Boot application that competes for one lock, and runs a {@link RegisterLoad}
 * according to the commands on its standard input. The arguments are the path of its
 * {@link Journal}, followed by properties. The process exits after an exception that no
 * fault justifies, and when the test's JVM exits.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(ClusterAutoConfiguration.class)
class RegisterMain {

	private static final Duration STATE_INTERVAL = Duration.ofMillis(20);

	private static final Duration LONGEST_LOCK_PAUSE = Duration.ofMillis(600);

	public static void main(String[] arguments) throws IOException, InterruptedException {
		Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
			failure.printStackTrace(System.out);
			Runtime.getRuntime().halt(1);
		});
		Journal journal = new Journal(Path.of(arguments[0]));
		Cluster cluster = new SpringApplicationBuilder(RegisterMain.class).web(WebApplicationType.NONE)
			.run(Arrays.copyOfRange(arguments, 1, arguments.length))
			.getBean(Cluster.class);
		Thread.ofPlatform().name("state").start(() -> reportState(cluster, journal));
		Thread.ofPlatform().name("lock").start(() -> takeTurns(cluster, journal));
		RegisterLoad load = null;
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			String[] words = line.split(" ", -1);
			switch (words[0]) {
				case "start" ->
					load = new RegisterLoad(cluster, journal, Integer.parseInt(words[1]), Long.parseLong(words[2]));
				case "stop" -> load.stop();
				case "finish" -> load.finish();
				default -> throw new IllegalArgumentException(line);
			}
			journal.write(Entry.DONE, cluster.view().revision());
		}
		Runtime.getRuntime().halt(1);
	}

	private static void reportState(Cluster cluster, Journal journal) {
		State reported = State.UNKNOWN;
		while (true) {
			ClusterView view = cluster.view();
			boolean votes = cluster.server()
				.map(ClusterServer::view)
				.filter((server) -> server.status() == ClusterStatus.AVAILABLE && server.role() != RaftRole.CLIENT)
				.isPresent();
			State state = new State(view.role(), view.term(), view.status() == ClusterStatus.AVAILABLE, votes,
					view.servers().stream().map(ServerAddress::toString).sorted().toList());
			if (!state.equals(reported)) {
				journal.write(Entry.STATE, state.toLine());
				reported = state;
			}
			LockSupport.parkNanos(STATE_INTERVAL.toNanos());
		}
	}

	private static void takeTurns(Cluster cluster, Journal journal) {
		while (true) {
			Success success = new Success(Operation.LOCK, cluster.view().role(), System.nanoTime());
			try {
				LockingMain.holdFor(cluster, "turn", 20);
				journal.write(Entry.SUCCESS, success);
			}
			catch (NotAppliedException ex) {
				System.out.println("The lock was not acquired: " + ex.reason());
			}
			LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(LONGEST_LOCK_PAUSE.toNanos()));
		}
	}

	/**
	 * What an instance believes.
	 *
	 * @param available whether the application can read and write
	 * @param votes whether the instance has a server that counts toward the quorum
	 * @param voters the sorted addresses of the voters
	 */
	record State(RaftRole role, long term, boolean available, boolean votes, List<String> voters) {

		/** The state of an application that has not started yet. */
		static final State UNKNOWN = new State(RaftRole.CLIENT, 0, false, false, List.of());

		static State parse(String line) {
			List<String> words = List.of(line.split(" ", 0));
			return new State(RaftRole.valueOf(words.get(0)), Long.parseLong(words.get(1)),
					Boolean.parseBoolean(words.get(2)), Boolean.parseBoolean(words.get(3)),
					words.subList(4, words.size()));
		}

		String toLine() {
			return "%s %s %s %s %s".formatted(this.role, this.term, this.available, this.votes,
					String.join(" ", this.voters));
		}

	}

}
