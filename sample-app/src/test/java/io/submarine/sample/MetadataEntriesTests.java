package io.submarine.sample;

import java.net.URLDecoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.UUID;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static io.submarine.sample.SampleServer.json;
import static io.submarine.sample.SampleServer.problem;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests each guarantee of {@code /api/metadata/{*key}}. */
@ExtendWith(SharedSampleServer.class)
class MetadataEntriesTests {

	private final SampleServer server;

	private final String path = "/api/metadata/entries/" + UUID.randomUUID();

	private final String key = this.path.substring("/api/metadata/".length());

	MetadataEntriesTests(SampleServer server) {
		this.server = server;
	}

	@Test
	void etagUsesAsciiDigitsRegardlessOfTheDefaultLocale() {
		Locale before = Locale.getDefault();
		Locale.setDefault(Locale.forLanguageTag("ar-EG"));
		try {
			HttpResponse<String> created = this.server.put(this.path, "1");
			assertThat(created.headers().firstValue("ETag")).hasValue("\"1\"");
			assertThat(this.server.put(this.path, "2", "If-Match", "\"1\"").statusCode()).isEqualTo(200);
		}
		finally {
			Locale.setDefault(before);
		}
	}

	@Test
	void putCreatesThenReplaces() {
		HttpResponse<String> created = this.server.put(this.path, "{\"a\":1}");
		assertThat(created.statusCode()).isEqualTo(201);
		assertThat(created.headers().firstValue("ETag")).hasValue("\"1\"");
		JsonNode entry = json(created);
		assertThat(entry.propertyNames()).containsExactly("key", "value", "version", "createRevision", "modRevision",
				"leaseId");
		assertThat(entry.get("key").asString()).isEqualTo(this.key);
		assertThat(entry.get("value").toString()).isEqualTo("{\"a\":1}");
		assertThat(entry.get("version").asLong()).isEqualTo(1);
		assertThat(entry.get("createRevision")).isEqualTo(entry.get("modRevision"));
		assertThat(entry.get("leaseId").asLong()).isZero();

		HttpResponse<String> replaced = this.server.put(this.path, "2");
		assertThat(replaced.statusCode()).isEqualTo(200);
		assertThat(replaced.headers().firstValue("ETag")).hasValue("\"2\"");
		assertThat(json(replaced).get("version").asLong()).isEqualTo(2);
		assertThat(json(replaced).get("createRevision")).isEqualTo(entry.get("createRevision"));
		assertThat(json(replaced).get("modRevision").asLong()).isGreaterThan(entry.get("modRevision").asLong());
	}

	@Test
	void versionRestartsAtOneWhenADeletedKeyIsRecreated() {
		this.server.put(this.path, "1");
		this.server.put(this.path, "2");
		assertThat(this.server.delete(this.path).statusCode()).isEqualTo(204);
		HttpResponse<String> again = this.server.put(this.path, "3");
		assertThat(again.statusCode()).isEqualTo(201);
		assertThat(json(again).get("version").asLong()).isEqualTo(1);
	}

	@Test
	void getReturnsTheEntryWithItsEtag() {
		String entry = this.server.put(this.path, "\"x\"").body();
		HttpResponse<String> got = this.server.get(this.path);
		assertThat(got.statusCode()).isEqualTo(200);
		assertThat(got.body()).isEqualTo(entry);
		assertThat(got.headers().firstValue("ETag")).hasValue("\"1\"");
		assertThat(this.server.get(this.path + "?consistency=LINEARIZABLE").body()).isEqualTo(entry);
	}

	@Test
	void localReadIncludesRevisionAndStalenessHeaders() {
		JsonNode entry = json(this.server.put(this.path, "1"));
		HttpResponse<String> got = this.server.get(this.path + "?consistency=LOCAL");
		assertThat(got.statusCode()).isEqualTo(200);
		assertThat(got.headers().firstValueAsLong("X-Revision").orElseThrow())
			.isGreaterThanOrEqualTo(entry.get("modRevision").asLong());
		assertThat(got.headers().firstValueAsLong("X-Staleness-Millis")).isPresent();
	}

	@ParameterizedTest
	@ValueSource(strings = { "LINEARIZABLE", "LOCAL" })
	void readingAMissingKeyReturns404(String consistency) {
		JsonNode problem = problem(this.server.get(this.path + "?consistency=" + consistency), 404);
		assertThat(problem.get("detail").asString()).contains(this.key);
		assertThat(problem.has("outcome")).isFalse();
	}

	@Test
	void unknownConsistencyIsBadRequest() {
		JsonNode refused = problem(this.server.get(this.path + "?consistency=STRONG"), 400);
		assertThat(refused.get("detail").asString())
			.isEqualTo("'consistency' must be one of [LINEARIZABLE, LOCAL], but was 'STRONG'");
	}

	@ParameterizedTest
	@ValueSource(strings = { "1.00", "{ \"b\" : 1e400 , \"a\" : [ ] }", "123456789012345678901234567890", "null",
			"\"\\u00e4\"", "{\"a\":1,\"a\":2}", " true " })
	void jsonValueIsStoredVerbatim(String value) {
		this.server.put(this.path, value);
		assertThat(this.server.get(this.path).body()).contains("\"value\":" + value + ",");
	}

	@Test
	void bodyIsParsedAsJsonRegardlessOfContentType() {
		HttpResponse<String> put = this.server.put(this.path, "{\"a\":\"b=c&d\"}", "Content-Type",
				"application/x-www-form-urlencoded");
		assertThat(put.statusCode()).isEqualTo(201);
		assertThat(json(put).get("value").toString()).isEqualTo("{\"a\":\"b=c&d\"}");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", " ", "{", "{\"a\":}", "abc", "1 2", "{}{}", "NaN", "'a'", "[1,]" })
	void bodyThatIsNotExactlyOneJsonValueIsRejected(String body) {
		JsonNode problem = problem(this.server.put(this.path, body), 400);
		assertThat(problem.get("outcome").asString()).isEqualTo("NOT_APPLIED");
		assertThat(this.server.get(this.path).statusCode()).isEqualTo(404);
	}

	@Test
	void invalidUtf8BodyIsRejected() {
		problem(this.server.send("PUT", this.path, new byte[] { '"', (byte) 0xff, '"' }), 400);
	}

	@Test
	void putWithIfMatchSucceedsOnlyIfTheVersionMatches() {
		problemOfWrite(this.server.put(this.path, "1", "If-Match", "\"1\""), 412);
		this.server.put(this.path, "1");
		assertThat(this.server.put(this.path, "2", "If-Match", "\"1\"").statusCode()).isEqualTo(200);
		JsonNode problem = problemOfWrite(this.server.put(this.path, "3", "If-Match", "\"1\""), 412);
		assertThat(problem.get("expectedVersion").asLong()).isEqualTo(1);
		assertThat(problem.get("foundVersion").asLong()).isEqualTo(2);
		assertThat(json(this.server.get(this.path)).get("value").asInt()).isEqualTo(2);
	}

	@Test
	void putWithIfNoneMatchWildcardFailsIfTheKeyExists() {
		assertThat(this.server.put(this.path, "1", "If-None-Match", "*").statusCode()).isEqualTo(201);
		problemOfWrite(this.server.put(this.path, "2", "If-None-Match", "*"), 412);
	}

	/**
	 * The entry is at version 2. Weak ETags must match too, because compressing proxies
	 * convert strong ETags to weak ones.
	 */
	@ParameterizedTest
	@CsvSource(quoteCharacter = '\'', delimiter = '|',
			value = { "If-Match | * | 200", "If-Match | W/\"2\" | 200", "If-Match | \"1\", W/\"2\" | 200",
					"If-Match | \"one\", \"2\" | 200", "If-Match | \"one\" | 412", "If-Match | W/\"1\" | 412",
					"If-Match | \"1\", \"3\" | 412", "If-Match | 2 | 400", "If-Match | \"2 | 400",
					"If-Match | '' | 400", "If-None-Match | \"1\" | 200", "If-None-Match | W/\"2\" | 412",
					"If-None-Match | \"1\", \"2\" | 412" })
	void conditionalHeadersSupportWildcardsListsAndWeakEtags(String header, String value, int status) {
		this.server.put(this.path, "1");
		this.server.put(this.path, "2");
		HttpResponse<String> put = this.server.put(this.path, "3", header, value);
		assertThat(put.statusCode()).as(put.body()).isEqualTo(status);
		assertThat(json(this.server.get(this.path)).get("value").asInt()).isEqualTo((status == 200) ? 3 : 2);
		if (header.equals("If-Match")) {
			assertThat(
					this.server.delete(this.path, header, value.replace('2', (status == 200) ? '3' : '2')).statusCode())
				.isEqualTo((status == 200) ? 204 : status);
		}
	}

	@Test
	void missingKeyFailsIfMatchAndSatisfiesIfNoneMatch() {
		problemOfWrite(this.server.put(this.path, "1", "If-Match", "*"), 412);
		problemOfWrite(this.server.delete(this.path, "If-Match", "*"), 404);
		problemOfWrite(this.server.put(this.path, "1", "If-Match", "\"1\"", "If-None-Match", "*"), 400);
		assertThat(this.server.put(this.path, "1", "If-None-Match", "\"1\"").statusCode()).isEqualTo(201);
	}

	@Test
	void firstDeleteReturns204AndSecondDeleteReturns404() {
		this.server.put(this.path, "1");
		HttpResponse<String> deleted = this.server.delete(this.path);
		assertThat(deleted.statusCode()).isEqualTo(204);
		assertThat(deleted.body()).isEmpty();
		problemOfWrite(this.server.delete(this.path), 404);
	}

	@Test
	void deleteWithIfMatchSucceedsOnlyIfTheVersionMatches() {
		problemOfWrite(this.server.delete(this.path, "If-Match", "\"1\""), 404);
		this.server.put(this.path, "1");
		this.server.put(this.path, "2");
		problemOfWrite(this.server.delete(this.path, "If-Match", "\"1\""), 412);
		assertThat(this.server.delete(this.path, "If-Match", "\"2\"").statusCode()).isEqualTo(204);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a%20b/%C3%A4", "semi;colon=1", "slash%2Fencoded", "plus+plus", "q%3Fm", "100%25",
			"%F0%9F%98%80" })
	void keyCanContainUrlEncodedSpecialCharacters(String encoded) {
		String encodedPath = this.path + "/" + encoded;
		assertThat(this.server.put(encodedPath, "1").statusCode()).isEqualTo(201);
		JsonNode entry = json(this.server.get(encodedPath));
		String decoded = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
		assertThat(entry.get("key").asString()).isEqualTo(this.key + "/" + decoded);
	}

	@ParameterizedTest
	@ValueSource(strings = { "/", "//b", "/a//b", "/a/", "/%00", "/%0A", "/%FF" })
	void malformedKeyIsRejected(String end) {
		problemOfWrite(this.server.put(this.path + end, "1"), 400);
	}

	@Test
	void keyHasAtMost512Bytes() {
		String longest = "k".repeat(512);
		assertThat(this.server.put("/api/metadata/" + longest, "1").statusCode()).isBetween(200, 201);
		problemOfWrite(this.server.put("/api/metadata/" + longest + "k", "1"), 400);
	}

	@ParameterizedTest
	@ValueSource(strings = { "_cluster", "_cluster/servers/10.0.0.1:6060" })
	void reservedKeysAreReadOnly(String reserved) {
		problemOfWrite(this.server.put("/api/metadata/" + reserved, "1"), 400);
		problemOfWrite(this.server.delete("/api/metadata/" + reserved), 400);
		assertThat(this.server.get("/api/metadata/" + reserved).statusCode()).isIn(200, 404);
	}

	@Test
	void oversizedValueIsRejectedWithA413ThatNamesTheLimitProperty() {
		String largest = "\"" + "v".repeat(64 * 1024 - 2) + "\"";
		assertThat(this.server.put(this.path, largest).statusCode()).isEqualTo(201);
		JsonNode problem = problemOfWrite(this.server.put(this.path, " " + largest), 413);
		assertThat(problem.get("detail").asString()).contains("submarine.cluster.metadata.max-value-size");
		problemOfWrite(this.server.put(this.path, "\"" + "v".repeat(20 * 1024 * 1024) + "\""), 413);
	}

	@Test
	void entryIsDeletedWhenItsLeaseIsRevoked() {
		long lease = json(this.server.post("/api/leases", "{\"ttlMillis\":60000}")).get("id").asLong();
		HttpResponse<String> put = this.server.put(this.path + "?lease=" + lease, "1");
		assertThat(json(put).get("leaseId").asLong()).isEqualTo(lease);
		assertThat(this.server.delete("/api/leases/" + lease).statusCode()).isEqualTo(204);
		assertThat(this.server.get(this.path).statusCode()).isEqualTo(404);
	}

	@Test
	void unknownLeaseIsNotFound() {
		problemOfWrite(this.server.put(this.path + "?lease=999999999", "1"), 404);
	}

	@ParameterizedTest
	@ValueSource(strings = { "x", "0", "-1" })
	void malformedLeaseIdIsRejected(String lease) {
		problemOfWrite(this.server.put(this.path + "?lease=" + lease, "1"), 400);
	}

	@Test
	void postToAnEntryIsRejectedWith405() {
		problemOfWrite(this.server.post(this.path, "1"), 405);
	}

	@Test
	void unknownClusterNameIsRejected() {
		assertThat(this.server.put(this.path + "?cluster=submarine-server", "1").statusCode()).isEqualTo(201);
		JsonNode problem = problem(this.server.get(this.path + "?cluster=workbench-server"), 400);
		assertThat(problem.get("detail").asString()).contains("workbench-server").contains("submarine-server");
	}

	private static JsonNode problemOfWrite(HttpResponse<String> response, int status) {
		JsonNode problem = problem(response, status);
		assertThat(problem.get("outcome").asString()).isEqualTo("NOT_APPLIED");
		return problem;
	}

}
