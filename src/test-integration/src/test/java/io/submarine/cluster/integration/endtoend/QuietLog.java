package io.submarine.cluster.integration.endtoend;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.SampleServers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Verifies that three servers do not log excessively. */
record QuietLog(SampleServers servers) {

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final Duration DEAD = Duration.ofSeconds(8);

	/**
	 * Checks the startup logs. Call this method immediately after the servers have
	 * started.
	 */
	void checkStart() {
		awaitJob();
		for (int server = 0; server < 3; server++) {
			LogLines start = lines(server);
			assertThat(start.aboveInfo().lines()).isEmpty();
			assertThat(start.ofTheCluster().lines()).as("lines of server %s", server).hasSizeBetween(1, 10);
		}
	}

	void killAFollower() {
		int leader = this.servers.leader();
		awaitJob();
		int killed = (leader + 1) % 3;
		List<LogLines> before = IntStream.range(0, 3).mapToObj(this::lines).toList();
		this.servers.process(killed).kill();
		await("the leader says so").atMost(LIMIT)
			.until(() -> lines(leader).after(before.get(leader)).contain(this.servers.address(killed)));
		LogLines told = lines(leader);
		await("time in which nothing more is said").during(DEAD)
			.atMost(LIMIT)
			.until(() -> lines(leader).after(told).ofTheCluster().lines().isEmpty());
		assertThat(lines(leader).after(before.get(leader)).ofTheCluster().lines()).hasSize(1);
		int other = 3 - leader - killed;
		assertThat(lines(other).after(before.get(other)).ofTheCluster().lines()).hasSizeLessThan(2);
	}

	/**
	 * Gracefully restarts each server, starting with the leader. Each server stays down
	 * until the current leader has logged its absence.
	 */
	void restartEachInOrder() {
		int first = this.servers.leader();
		for (int turn = 0; turn < 3; turn++) {
			int restarted = (first + turn) % 3;
			List<Integer> others = List.of((restarted + 1) % 3, (restarted + 2) % 3);
			List<LogLines> before = IntStream.range(0, 3).mapToObj(this::lines).toList();
			assertThat(this.servers.process(restarted).terminate(LIMIT)).isTrue();
			assertThat(lines(restarted).after(before.get(restarted)).aboveInfo().lines()).isEmpty();
			String absence = "Server %s has shut down gracefully".formatted(this.servers.address(restarted));
			int leader = await("the leader says so").atMost(LIMIT)
				.until(() -> others.stream()
					.filter((other) -> lines(other).after(before.get(other)).contain(absence))
					.findFirst(), Optional::isPresent)
				.orElseThrow();
			LogLines stopped = lines(restarted);
			this.servers.restart(restarted);
			LogLines started = lines(restarted);
			// Otherwise this line could come during the next check of the leader's log.
			String back = "Server %s is responding to".formatted(this.servers.address(restarted));
			await("the leader says that it is back").atMost(LIMIT)
				.until(() -> lines(leader).after(before.get(leader)).contain(back) || this.servers.leader() != leader);
			assertThat(started.after(stopped).ofTheCluster().aboveInfo().lines()).isEmpty();
			others.forEach((other) -> assertThat(lines(other).after(before.get(other)).aboveInfo().lines()).isEmpty());
		}
	}

	/** Waits for the end of the job's first run. The next run is an hour later. */
	private void awaitJob() {
		await().atMost(LIMIT)
			.until(() -> this.servers.send(0, "GET", "/actuator/cluster/submarine-server/jobs", "")
				.body()
				.contains("SUCCEEDED"));
	}

	private LogLines lines(int server) {
		try {
			return LogLines.of(this.servers.log(server));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
