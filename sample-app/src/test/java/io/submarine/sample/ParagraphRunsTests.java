package io.submarine.sample;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static io.submarine.sample.SampleServer.json;
import static io.submarine.sample.SampleServer.problem;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the execution of paragraphs with one server and an interpreter. */
class ParagraphRunsTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static String address;

	private static SampleServer server;

	private static SampleServer interpreter;

	@BeforeAll
	static void start() {
		address = "submarine.server.addr=127.0.0.1:" + FreePorts.next();
		server = SampleServer.start(address, "sample.interpreter.command=no-such-program");
		interpreter = startInterpreter("interpreter-1", "20s");
	}

	private static SampleServer startInterpreter(String groupId, String runLimit) {
		SampleServer started = SampleServer.start(address, "spring.profiles.active=interpreter",
				"submarine.interpreter.group-id=" + groupId, "sample.interpreter.run-limit=" + runLimit,
				"sample.interpreter.max-output=4KB", "sample.interpreter.java-options=-Xmx64m");
		Awaitility.await().atMost(TIMEOUT).until(() -> server.get("/api/members/" + groupId).statusCode() == 200);
		return started;
	}

	@AfterAll
	static void stop() {
		Stream.of(interpreter, server).filter((one) -> one != null).forEach(SampleServer::close);
	}

	@Test
	void resultIsStoredInTheNoteAndVariablesPersistBetweenRuns() {
		Note note = create("int answer = 42;", "answer");
		note.run(0);
		JsonNode first = note.await(0, (paragraph) -> isOver(paragraph));
		assertThat(first.get("status").asString()).as(first.toString()).isEqualTo("FINISHED");
		note.run(1);
		JsonNode second = note.await(1, (paragraph) -> isOver(paragraph));
		assertThat(second.get("result").asString()).isEqualTo("42\n");
		assertThat(second.get("text").asString()).isEqualTo("answer");
	}

	/**
	 * A run needs a few more bytes than its paragraph, so some of these paragraphs can be
	 * stored but not run, or run without room for their output.
	 */
	@Test
	void paragraphNearTheSizeLimitDoesNotBlockTheInterpreter() {
		for (int length = 65_280; length <= 65_440; length += 20) {
			Note note = create("\"o\".repeat(1000) //" + "x".repeat(length - 19));
			int status = server.post(note.path(0), "").statusCode();
			assertThat(status).isIn(202, 413);
			JsonNode paragraph = note.await(0, (one) -> isOver(one));
			if (status == 202) {
				assertThat(paragraph.get("result").asString()).contains("too large");
			}
		}
	}

	@Test
	void requestThatIsRepeatedAfterItsRunHasEndedStartsNoSecondRun() {
		Note note = create("int runs = 0;", "++runs");
		note.run(0);
		note.await(0, (one) -> isOver(one));
		try (NotebookClient browser = NotebookClient.connect(server)) {
			for (String request : List.of("1", "1", "2")) {
				browser.ask("RUN_PARAGRAPH", "{\"noteId\":\"%s\",\"paragraphId\":\"%s\",\"newId\":\"%s\"}"
					.formatted(note.id(), note.paragraphs().get(1), request));
				assertThat(note.await(1, (one) -> isOver(one)).get("result").asString()).isEqualTo(request + "\n");
			}
		}
	}

	@Test
	void compileErrorIsStoredAsTheParagraphResult() {
		Note note = create("int wrong = \"text\";");
		note.run(0);
		JsonNode paragraph = note.await(0, (one) -> isOver(one));
		assertThat(paragraph.get("status").asString()).isEqualTo("ERROR");
		assertThat(paragraph.get("result").asString()).contains("incompatible types");
	}

	@Test
	void concurrentRunRequestsStartOneRunWithLiveOutput() {
		Note note = create("""
				System.out.println("begun " + System.nanoTime());
				Thread.sleep(3_600_000);""");
		List<CompletableFuture<HttpResponse<String>>> clicks = Stream.generate(() -> CompletableFuture.supplyAsync(
				() -> (Math.random() < 0.5 ? server : interpreter).post(note.path(0), ""), Thread.ofPlatform()::start))
			.limit(6)
			.toList();
		assertThat(clicks).allSatisfy((click) -> assertThat(click.join().statusCode()).isEqualTo(202));
		JsonNode running = note.await(0, (paragraph) -> paragraph.path("result").asString("").contains("begun"));
		assertThat(running.get("status").asString()).isEqualTo("RUNNING");
		assertThat(server.delete(note.path(0)).statusCode()).isEqualTo(202);
		JsonNode ended = note.await(0, (paragraph) -> isOver(paragraph));
		assertThat(ended.get("status").asString()).isEqualTo("ABORT");
		assertThat(ended.get("result").asString()).containsOnlyOnce("begun")
			.isEqualTo(running.get("result").asString());
		note.await(0,
				(paragraph) -> !json(server.get("/api/metadata?prefix=runs/")).get("entries")
					.values()
					.iterator()
					.hasNext());
	}

	@Test
	void queuedRunIsCancelledImmediatelyWithoutAffectingLaterRuns() {
		Note note = create("Thread.sleep(3_600_000);", "System.out.println(\"never\");", "1 + 1");
		note.run(0);
		note.await(0, (paragraph) -> paragraph.get("status").asString().equals("RUNNING"));
		note.run(1);
		note.run(2);
		server.delete(note.path(1));
		assertThat(note.paragraph(1).get("status").asString()).isEqualTo("ABORT");
		assertThat(note.paragraph(2).get("status").asString()).isEqualTo("PENDING");
		server.delete(note.path(0));
		assertThat(note.await(2, (paragraph) -> isOver(paragraph)).get("result").asString()).isEqualTo("2\n");
		assertThat(note.paragraph(1).get("status").asString()).isEqualTo("ABORT");
	}

	@Test
	void longOutputIsTruncatedWithAnOmissionNotice() {
		Note note = create("for (int i = 0; i < 100_000; i++) System.out.println(i);");
		note.run(0);
		JsonNode paragraph = note.await(0, (one) -> isOver(one));
		assertThat(paragraph.get("status").asString()).isEqualTo("FINISHED");
		assertThat(paragraph.get("result").asString()).startsWith("0\n1\n")
			.contains("characters omitted")
			.endsWith("99999\n")
			.hasSizeLessThan(5000);
	}

	@Test
	void runThatExceedsItsTimeoutIsStoppedWithAnError() {
		try (SampleServer hasty = startInterpreter("hasty", "1s")) {
			Note note = create("%hasty.java\nwhile (true) { }");
			assertThat(hasty.post(note.path(0), "").statusCode()).isEqualTo(202);
			JsonNode paragraph = note.await(0, (one) -> isOver(one));
			assertThat(paragraph.get("status").asString()).isEqualTo("ERROR");
			assertThat(paragraph.get("result").asString()).endsWith(
					"The run was stopped because it exceeded the maximum duration of 1 s (sample.interpreter.run-limit)\n");
		}
	}

	@Test
	void removedParagraphStopsRunning() {
		Note note = create("Thread.sleep(3_600_000);", "2 + 2");
		note.run(0);
		note.await(0, (paragraph) -> paragraph.get("status").asString().equals("RUNNING"));
		assertThat(server
			.put("/api/notes/" + note.id(), "{\"paragraphs\":[{\"id\":\"%s\"}]}".formatted(note.paragraphs.get(1)))
			.statusCode()).isEqualTo(200);
		Note left = new Note(note.id(), List.of(note.paragraphs().get(1)));
		left.run(0);
		assertThat(left.await(0, (paragraph) -> isOver(paragraph)).get("result").asString()).isEqualTo("4\n");
	}

	@Test
	void errorResponseNamesTheUnknownLanguageParagraphOrInterpreter() {
		Note note = create("%pyhton\n1");
		assertThat(problem(server.post(note.path(0), ""), 400).get("detail").asString()).contains("'pyhton'");
		assertThat(
				problem(server.post("/api/notes/%s/run/none".formatted(note.id()), ""), 404).get("detail").asString())
			.contains("'none'");
		assertThat(problem(server.delete("/api/interpreters/none"), 404).get("detail").asString()).contains("'none'");
		assertThat(problem(server.post("/api/interpreters", "{\"groupId\":\"a b\"}"), 400).get("detail").asString())
			.contains("'a b'");
	}

	@Test
	void crossOriginRunRequestIsRejected() {
		Note note = create("1 + 1");
		assertThat(
				problem(server.post(note.path(0), "", "Origin", "http://other.example"), 403).get("outcome").asString())
			.isEqualTo("NOT_APPLIED");
		assertThat(note.paragraph(0).get("status").asString()).isEqualTo("READY");
		assertThat(server.post(note.path(0), "", "Origin", server.uri("").toString()).statusCode()).isEqualTo(202);
	}

	@Test
	void interpreterStartEventIsRejectedIfTheGroupLockIsNotHeld() throws Exception {
		String self = json(server.get("/api/cluster")).get("self").asString();
		try (EventReader events = EventReader.open(server, "/api/events")) {
			server.post("/api/events/interpreter.start?target=" + self, "{\"groupId\":\"x\",\"command\":[\"touch\"]}");
			JsonNode event = events.next().data();
			while (!event.get("type").asString().equals("interpreter.start-answer")) {
				event = events.next().data();
			}
			assertThat(event.get("payload").get("problem").asString()).contains("the lock of group 'x' is not held");
		}
	}

	@Test
	void startingARunningInterpreterReturnsTheExistingInterpreter() {
		HttpResponse<String> answer = server.post("/api/interpreters", "{\"groupId\":\"interpreter-1\"}");
		assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
		assertThat(json(answer).get("state").asString()).isEqualTo("UP");
	}

	@Test
	void interpreterStartupFailureIsReportedToTheCallerAndInTheNote() {
		JsonNode problem = problem(server.post("/api/interpreters", "{\"groupId\":\"broken\"}"), 503);
		assertThat(problem.get("detail").asString()).contains("no-such-program");
		assertThat(problem.get("outcome").asString()).isEqualTo("NOT_APPLIED");
		Note note = create("%broken.java\n1 + 1");
		note.run(0);
		JsonNode paragraph = note.await(0, (one) -> isOver(one));
		assertThat(paragraph.get("status").asString()).isEqualTo("ERROR");
		assertThat(paragraph.get("result").asString()).startsWith("No interpreter could be started. Cause: ")
			.contains("no-such-program");
	}

	private static boolean isOver(JsonNode paragraph) {
		return !List.of("PENDING", "RUNNING").contains(paragraph.get("status").asString());
	}

	private static Note create(String... texts) {
		String body = JsonMapper.shared()
			.writeValueAsString(Map.of("name", "runs", "paragraphs",
					Stream.of(texts).map((text) -> Map.of("text", text)).toList()));
		JsonNode note = json(server.post("/api/notes", body));
		return new Note(note.get("id").asString(),
				note.get("paragraphs").values().stream().map((one) -> one.get("id").asString()).toList());
	}

	/** A note and the ids of its paragraphs. */
	private record Note(String id, List<String> paragraphs) {

		String path(int paragraph) {
			return "/api/notes/%s/run/%s".formatted(this.id, this.paragraphs.get(paragraph));
		}

		void run(int paragraph) {
			assertThat(server.post(path(paragraph), "").statusCode()).isEqualTo(202);
		}

		JsonNode paragraph(int paragraph) {
			return json(server.get("/api/notes/" + this.id)).get("paragraphs")
				.values()
				.stream()
				.filter((one) -> one.get("id").asString().equals(this.paragraphs.get(paragraph)))
				.findFirst()
				.orElseThrow();
		}

		JsonNode await(int paragraph, Predicate<JsonNode> condition) {
			return Awaitility.await().atMost(TIMEOUT).until(() -> paragraph(paragraph), condition);
		}

	}

}
