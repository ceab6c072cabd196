package io.submarine.sample;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import static io.submarine.sample.SampleServer.json;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that malformed bodies are either accepted or rejected as a client error, and
 * never cause a server error. Use {@code -Dfuzz.seed=...} to reproduce a failure and
 * {@code -Dfuzz.millis=...} to run longer.
 */
@ExtendWith(SharedSampleServer.class)
class HostileBodiesTests {

	private static final long NANOS = TimeUnit.MILLISECONDS.toNanos(Long.getLong("fuzz.millis", 300));

	/** Values that JSON parsers often mishandle. */
	private static final List<String> PIECES = List.of("", "\"", "{", "}", "[", "]", ",", ":", "null", "0", "-1",
			"true", "1e999999999", "-1e-999999999", "9223372036854775807", "9223372036854775808", "1".repeat(5_000),
			"\\ud800", "\"\\ud800\"", "\u0000", "\ufeff", "\"_cluster/x\"", "\"\"", "[".repeat(20_000),
			"{\"a\":".repeat(5_000), "\"" + "x".repeat(70_000) + "\"");

	private final SampleServer server;

	HostileBodiesTests(SampleServer server) {
		this.server = server;
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`',
			textBlock = """
					PUT  | /api/metadata/hostile/a | {"a":[1,2.5,null,"b"]}
					POST | /api/leases             | {"ttlMillis":5000}
					POST | /api/events/test        | {"text":"hello"}
					POST | /api/transactions       | {"compare":[{"key":"a","version":0}],"success":[{"put":{"key":"a","value":1}}]}
					POST | /api/notes              | {"name":"a/b","paragraphs":[{"text":"1 + 1"}]}
					""")
	void fuzzedRequestBodiesNeverCauseA5xxResponse(String method, String path, String sample) {
		long seed = Long.getLong("fuzz.seed", ThreadLocalRandom.current().nextLong(1_000_000_000_000L));
		long end = System.nanoTime() + NANOS;
		do {
			byte[] body = hostile(sample, new Random(seed));
			HttpResponse<String> answer = this.server.send(method, path, body, "Content-Type", "application/json");
			assertThat(answer.statusCode()).as("-Dfuzz.seed=%s: %s", seed, answer.body())
				.isBetween(200, 499)
				.isNotEqualTo(404);
			if (answer.statusCode() >= 400) {
				assertThat(json(answer).get("title").asString()).as("-Dfuzz.seed=%s", seed).isNotBlank();
			}
			seed++;
		}
		while (System.nanoTime() < end);
		System.out.printf("%s %s: the last hostile body had seed %s%n", method, path, seed - 1);
		assertThat(this.server.get("/actuator/health/readiness").statusCode()).isEqualTo(200);
	}

	@Test
	void fuzzedWebSocketMessagesNeverCauseAnInternalError() {
		long seed = Long.getLong("fuzz.seed", ThreadLocalRandom.current().nextLong(1_000_000_000_000L));
		long end = System.nanoTime() + NANOS;
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			do {
				browser.sendText(new String(hostile("""
						{"op":"NEW_NOTE","data":{"name":"a","newId":"b","index":1,"note":{"name":"a"}},"msgId":"c"}
						""", new Random(seed)), StandardCharsets.UTF_8));
				// Unlike a status request, this one cannot overtake the hostile message.
				browser.sendText("{\"op\":\"GET_NOTE\",\"msgId\":\"last\"}");
				JsonNode answer = browser.answer();
				while (!answer.path("msgId").asString("").equals("last")) {
					assertThat(answer.toString()).as("-Dfuzz.seed=%s", seed)
						.doesNotContain("unexpected internal error", "unexpectedly");
					answer = browser.answer();
				}
				seed++;
			}
			while (System.nanoTime() < end);
		}
		System.out.printf("WebSocket: the last hostile message had seed %s%n", seed - 1);
	}

	@Test
	void unpairedSurrogateInAWebSocketResponseIsReplacedWithAQuestionMark() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			browser.sendText("{\"op\":\"GET_CLUSTER\",\"msgId\":\"half \\ud800\"}");
			assertThat(browser.answer().path("msgId").asString()).isEqualTo("half ?");
		}
	}

	private static byte[] hostile(String sample, Random random) {
		StringBuilder body = new StringBuilder(sample);
		for (int i = random.nextInt(4); i >= 0; i--) {
			int from = random.nextInt(body.length() + 1);
			int to = Math.min(body.length(), from + random.nextInt(8));
			body.replace(from, to, PIECES.get(random.nextInt(PIECES.size())));
		}
		return body.toString().getBytes(random.nextInt(8) == 0 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
	}

}
