package io.submarine.cluster.integration.endtoend;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.SampleJar;
import io.submarine.cluster.integration.processes.SampleServers;
import io.submarine.cluster.integration.processes.SampleServers.Answer;
import org.awaitility.Awaitility;

import static org.assertj.core.api.Assertions.assertThat;

/** Interpreter processes run paragraphs while a server and an interpreter are killed. */
record Interpreters(SampleServers servers) {

	private static final Duration TIMEOUT = Duration.ofMinutes(3);

	private static final String GROUP = "interpreter-1";

	private static final String QUICK = "--submarine.cluster.heartbeat-interval=500ms";

	private static final String SECRET = "known-to-members-of-this-cluster-only";

	/** Returns the properties that the servers need for this scenario. */
	static List<String> properties() {
		return List.of("submarine.cluster.security.secret=" + SECRET,
				"sample.interpreter.arguments=" + QUICK
						+ ",--submarine.cluster.heartbeat-timeout=3s,--logging.level.root=warn",
				"sample.interpreter.java-options=-Xmx64m",
				// This command starts faster than the default command, which the browser
				// tests cover.
				"sample.interpreter.command="
						+ String.join(",", SampleJar.command(List.of("--spring.profiles.active=interpreter"))));
	}

	void runThroughKills() {
		String note = create("int answer = 42;");
		ProcessHandle interpreter = startEverywhereAtOnce(note);
		assertThat(await(0, note, (status) -> status.equals("FINISHED"))).isNotNull();

		assertThat(interpreter.info().commandLine().orElseThrow()).doesNotContain(SECRET);

		int asked = IntStream.range(0, 3)
			.filter((server) -> !this.servers.process(server).children(GROUP).isEmpty())
			.findFirst()
			.orElseThrow();
		int other = (asked + 1) % 3;
		String slow = create("""
				for (int i = 0; i < 12; i++) {
					System.out.println("step " + i);
					Thread.sleep(250);
				}
				answer""");
		run(asked, slow);
		await(other, slow, (status) -> status.equals("RUNNING"));
		this.servers.process(asked).kill();
		assertThat(result(other, slow, "FINISHED")).startsWith("step 0\n").endsWith("step 11\n42\n");

		String endless = create(other, "System.out.println(\"begun\"); while (true) { }");
		run(other, endless);
		await(other, endless, (status) -> status.equals("RUNNING"));
		interpreter.destroyForcibly();
		assertThat(result(other, endless, "ERROR")).contains("Interpreter 'interpreter-1' stopped during this run");

		String again = create(other, "System.out.println(6 * 7);");
		run(other, again);
		assertThat(result(other, again, "FINISHED")).isEqualTo("42\n");
		assertThat(interpreters()).hasSize(1).doesNotContain(interpreter);
		stop(other);
	}

	/**
	 * Concurrently sends a run request and an interpreter start request to each server,
	 * and asserts that only one interpreter starts.
	 */
	private ProcessHandle startEverywhereAtOnce(String note) {
		List<CompletableFuture<Answer>> answers = IntStream.range(0, 6)
			.mapToObj((i) -> CompletableFuture.supplyAsync(
					() -> (i < 3) ? run(i, note)
							: this.servers.send(i - 3, "POST", "/api/interpreters", "{\"groupId\":\"" + GROUP + "\"}"),
					Thread.ofPlatform()::start))
			.toList();
		assertThat(answers)
			.allSatisfy((answer) -> assertThat(answer.join().status()).as(answer.join().body()).isIn(200, 202));
		Awaitility.await("an interpreter")
			.atMost(TIMEOUT)
			.until(() -> this.servers.send(0, "GET", "/api/members/" + GROUP, "").status() == 200);
		assertThat(interpreters()).hasSize(1);
		return interpreters().get(0);
	}

	private void stop(int server) {
		assertThat(this.servers.send(server, "DELETE", "/api/interpreters/" + GROUP, "").status()).isEqualTo(202);
		Awaitility.await("its end").atMost(TIMEOUT).until(() -> interpreters().isEmpty());
		Awaitility.await("its removal")
			.atMost(TIMEOUT)
			.until(() -> this.servers.send(server, "DELETE", "/api/interpreters/" + GROUP, "").status() == 404);
	}

	private List<ProcessHandle> interpreters() {
		return IntStream.range(0, 3)
			.mapToObj(this.servers::process)
			.map((server) -> server.children("group-id=" + GROUP))
			.flatMap(List::stream)
			.toList();
	}

	private String create(String text) {
		return create(0, text);
	}

	private String create(int server, String text) {
		String escaped = text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\t", "\\t");
		Answer note = this.servers.send(server, "POST", "/api/notes",
				"{\"name\":\"n\",\"paragraphs\":[{\"text\":\"%s\"}]}".formatted(escaped));
		assertThat(note.status()).as(note.body()).isEqualTo(201);
		return note.read("$.id");
	}

	private Answer run(int server, String note) {
		String paragraph = this.servers.send(server, "GET", "/api/notes/" + note, "").read("$.paragraphs[0].id");
		Answer answer = this.servers.send(server, "POST", "/api/notes/%s/run/%s".formatted(note, paragraph), "");
		assertThat(answer.status()).as(answer.body()).isEqualTo(202);
		return answer;
	}

	private String result(int server, String note, String status) {
		Answer answer = await(server, note, (found) -> !List.of("PENDING", "RUNNING").contains(found));
		assertThat(answer.read("$.paragraphs[0].status")).as(answer.body()).isEqualTo(status);
		return answer.read("$.paragraphs[0].result");
	}

	private Answer await(int server, String note, Predicate<String> status) {
		return Awaitility.await(note)
			.atMost(TIMEOUT)
			.until(() -> this.servers.send(server, "GET", "/api/notes/" + note, ""),
					(answer) -> answer.status() == 200 && status.test(answer.read("$.paragraphs[0].status")));
	}

}
