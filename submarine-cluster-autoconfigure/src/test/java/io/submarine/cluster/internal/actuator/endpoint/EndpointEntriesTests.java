package io.submarine.cluster.internal.actuator.endpoint;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint.ShowEntries;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/** Tests reading and editing the entries of a real server through the endpoint. */
@Tag("server")
class EndpointEntriesTests {

	private static final String NAME = "submarine-server";

	private static ConfigurableApplicationContext context;

	private static ClusterMetadataOperations metadata;

	private final ClusterEndpointWebExtension web = endpoint(ShowEntries.VALUES);

	@BeforeAll
	static void start(@TempDir Path directory) {
		context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.run("--submarine.cluster.data-dir=" + directory, "--submarine.cluster.operation-timeout=30s");
		Cluster cluster = context.getBean(Cluster.class);
		await().atMost(Duration.ofSeconds(30)).until(() -> cluster.view().status() == ClusterStatus.AVAILABLE);
		metadata = cluster.metadata();
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	private static ClusterEndpointWebExtension endpoint(ShowEntries shown) {
		ClusterParts parts = ClusterParts.of(context.getBean(Cluster.class),
				context.getBeanProvider(ClusterInstance.class));
		return new ClusterEndpointWebExtension(new ClusterEndpoint(List.of(parts), shown, null), true, Map::of,
				new EndpointAccess(List.of(), () -> false));
	}

	/**
	 * The keys contain the characters that sort just before and after the slash, and the
	 * highest character.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 100 })
	void treeListsEachFolderAndEntryOnceForAnyPageSize(int limit) {
		List.of("t/a", "t/a.", "t/a/1", "t/a/2/x", "t/a/\uffff\uffffz", "t/a0", "t/b/1", "u")
			.forEach((key) -> metadata.put(key, 1));
		List<String> names = new ArrayList<>();
		String after = null;
		do {
			ClusterDescriptors.Tree page = read(this.web.look(null, NAME, "tree", limit, after, "t/", null),
					ClusterDescriptors.Tree.class);
			assertThat(page.folders().size() + page.entries().size()).isBetween(1, limit);
			assertThat(page.entries()).allMatch((entry) -> entry.value() == null);
			names.addAll(page.folders());
			page.entries().forEach((entry) -> names.add(entry.key()));
			after = page.next();
		}
		while (after != null);
		assertThat(names).containsExactlyInAnyOrder("t/a", "t/a.", "t/a/", "t/a0", "t/b/");
	}

	@Test
	void searchIgnoresCaseAndFindsMatchesAmongThousandsOfKeys() {
		for (int hundred = 10; hundred < 35; hundred++) {
			Transaction transaction = Transaction.create();
			for (int i = 0; i < 100; i++) {
				transaction.thenPut("s/" + (100 * hundred + i) + ((i == 0 && hundred % 10 == 0) ? "/Needle" : ""), 1);
			}
			metadata.commit(transaction);
		}
		ClusterDescriptors.EntryPage first = search(null);
		assertThat(first.entries()).extracting("key").containsExactly("s/1000/Needle", "s/2000/Needle");
		ClusterDescriptors.EntryPage last = search(first.next());
		assertThat(last.entries()).extracting("key").containsExactly("s/3000/Needle");
		assertThat(last.next()).isNull();
		assertProblem(this.web.look(null, NAME, "tree", null, null, null, "x"), 400, "Use the part 'entries'");
	}

	private ClusterDescriptors.EntryPage search(String after) {
		return read(this.web.look(null, NAME, "entries", 2, after, null, "nEEd"), ClusterDescriptors.EntryPage.class);
	}

	private static <T> T read(WebEndpointResponse<Object> response, Class<T> type) {
		return JsonMapper.shared().convertValue(response.getBody(), type);
	}

	@Test
	void valueIsStoredAsItWasSent() {
		assertThat(put("exact", 0L, "{\"n\": 1.10, \"ü\": 9007199254740993}", null).getStatus()).isEqualTo(200);
		assertThat(metadata.get("exact", byte[].class).orElseThrow()).asString(StandardCharsets.UTF_8)
			.isEqualTo("{\"n\": 1.10, \"ü\": 9007199254740993}");
		assertThat(put("bytes", 0L, null, "/w==").getStatus()).isEqualTo(200);
		assertThat(metadata.get("bytes", byte[].class).orElseThrow()).containsExactly(-1);
	}

	@Test
	void entryShowsItsExpirationTimeAndKeepsItWhenEdited() {
		var entry = metadata.put("expiring", 1, WriteOptions.expireAfter(Duration.ofHours(1)));
		assertThat(put("expiring", entry.modRevision(), "2", null).getStatus()).isEqualTo(200);
		assertThat(json(ShowEntries.KEYS, "tree")).contains("\"expiresAt\":\"" + entry.expiresAt());
	}

	@Test
	void leasedEntryKeepsItsLeaseWhenEditedAndCanBeDeleted() {
		try (ClusterLease lease = metadata.leases().hold(Duration.ofMinutes(1))) {
			long revision = metadata.put("leased", 1, WriteOptions.lease(lease.id())).modRevision();
			assertThat(put("leased", revision, "2", null).getStatus()).isEqualTo(200);
			var entry = metadata.getEntry("leased", Integer.class).orElseThrow();
			assertThat(entry).extracting("value", "leaseId").containsExactly(2, lease.id());
			assertThat(delete("leased", entry.modRevision()).getStatus()).isEqualTo(200);
			assertThat(metadata.get("leased", Integer.class)).isEmpty();
		}
	}

	@Test
	void staleRevisionIsRejectedAfterTheEntryWasDeletedOrRecreated() {
		long shown = metadata.put("again", 1).modRevision();
		metadata.delete("again");
		assertProblem(put("again", shown, "2", null), 409, "'again' was deleted in the meantime");
		assertProblem(delete("again", shown), 409, "'again' was deleted in the meantime");
		metadata.put("again", 3);
		assertProblem(put("again", shown, "2", null), 409, "'again' was changed in the meantime and now has version 1");
		assertProblem(delete("again", shown), 409, "'again' was changed in the meantime");
		assertProblem(put("again", 0L, "2", null), 409, "'again' already exists");
		assertThat(metadata.get("again", Integer.class)).contains(3);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			           | 0  | 1    |      | 'key' is missing
			a//b       | 0  | 1    |      | contain '//'
			_cluster/x | 0  | 1    |      | _cluster
			wrong      |    | 1    |      | 'modRevision' is missing
			wrong      | -1 | 1    |      | 'modRevision' is -1
			wrong      | 0  |      |      | exactly one of the parameters
			wrong      | 0  | 1    | MQ== | exactly one of the parameters
			wrong      | 0  | word |      | not valid JSON
			wrong      | 0  | 1 2  |      | not valid JSON
			wrong      | 0  | null |      | delete the entry instead
			wrong      | 0  | ""   |      | delete the entry instead
			wrong      | 0  |      | ?    | not valid Base64
			""", quoteCharacter = '"')
	void putWithInvalidParametersIsRejected(String key, Long modRevision, String value, String base64, String reason) {
		assertProblem(put(key, modRevision, value, base64), 400, reason);
		assertThat(metadata.get("wrong", byte[].class)).isEmpty();
	}

	@Test
	void valueThatIsTooLargeOrContainsAnUnpairedSurrogateIsRejected() {
		assertProblem(put("wrong", 0L, "\"\ud800\"", null), 400, "unpaired surrogate");
		assertProblem(put("wrong", 0L, "\"" + "x".repeat(100_000) + "\"", null), 400, "max-value-size");
	}

	@ParameterizedTest
	@ValueSource(strings = { "put", "delete" })
	void putAndDeleteAreForbiddenWhenShowEntriesIsNone(String operation) {
		long revision = metadata.put("hidden", 1).modRevision();
		ClusterEndpointWebExtension closed = endpoint(ShowEntries.NONE);
		assertProblem(closed.operate(null, NAME, operation, null, null, null, "hidden", revision, "2", null, null, null,
				null), 403, "show-entries");
		assertProblem(closed.look(null, NAME, "tree", null, null, null, null), 403, "show-entries");
		assertThat(metadata.get("hidden", Integer.class)).contains(1);
	}

	@Test
	void keysAndLockNamesAreHiddenInAllResponsesWhenShowEntriesIsNone() {
		List<String> names = List.of("sessions/TOKEN1", "TOKEN2/cart", "TOKEN3");
		try (ClusterLease lease = metadata.leases().hold(Duration.ofMinutes(5));
				ClusterLock lock = context.getBean(Cluster.class).locks().acquire("TOKEN4")) {
			names.forEach((key) -> metadata.put(key, 1, WriteOptions.lease(lease.id())));
			metadata.put("TOKEN5", 1);
			metadata.delete("TOKEN5");
			for (String part : List.of("status", "servers", "members", "jobs", "locks", "entries", "tree", "leases",
					"queue", "changes", "limits")) {
				assertThat(json(ShowEntries.NONE, part)).as(part).doesNotContain("TOKEN");
			}
			assertThat(json(ShowEntries.NONE, "locks")).contains("(hidden lock %s)".formatted(lock.token()));
			assertThat(json(ShowEntries.NONE, "changes")).contains("_cluster/locks/(hidden)");
			assertThat(json(ShowEntries.KEYS, "locks")).contains("TOKEN4");
			assertThat(json(ShowEntries.KEYS, "leases")).contains(names).contains("TOKEN4");
			assertThat(json(ShowEntries.KEYS, "changes")).contains(names).contains("TOKEN4", "TOKEN5");
		}
	}

	@Test
	void filtersAndPagesDoNotRevealHiddenLockNames() {
		ClusterLocks locks = context.getBean(Cluster.class).locks();
		try (ClusterLock first = locks.acquire("accounts/b"); ClusterLock second = locks.acquire("accounts/a")) {
			assertThat(hiddenLocks(null, "accounts/", null)).returns(0, ClusterDescriptors.Locks::total)
				.returns(2, ClusterDescriptors.Locks::hidden);
			assertThat(hiddenLocks(null, null, "accounts").locks()).isEmpty();
			assertThat(hiddenLocks("accounts/a", null, null).locks()).isEmpty();
			ClusterDescriptors.Locks page = hiddenLocks(null, null, null);
			assertThat(page.next()).doesNotContain("accounts");
			assertThat(
					List.of(page.locks().get(0).token(), hiddenLocks(page.next(), null, null).locks().get(0).token()))
				.containsExactlyInAnyOrder(first.token(), second.token());
		}
	}

	@Test
	void lockWithAnEncodedKeyIsShownUnderItsOwnNameUnlessNamesAreHidden() {
		try (ClusterLock lock = context.getBean(Cluster.class).locks().acquire("/var/data/report.csv")) {
			assertThat(
					read(this.web.look(null, NAME, "locks", null, null, "/var/", null), ClusterDescriptors.Locks.class)
						.locks())
				.extracting("name", "token")
				.containsExactly(tuple("/var/data/report.csv", lock.token()));
			assertThat(json(ShowEntries.KEYS, "changes")).contains("\"lock\":\"/var/data/report.csv\"");
			assertThat(json(ShowEntries.NONE, "changes") + json(ShowEntries.NONE, "locks")).doesNotContain("report");
		}
	}

	@Test
	void namesOfElectionsAreNotHidden() {
		Ticket candidate = new Ticket("_cluster/locks/imports/!1-1", 7, "a", "", "election", "imports");
		assertThat(new NameFilter(true).lockName(candidate)).isEqualTo("imports");
	}

	private static ClusterDescriptors.Locks hiddenLocks(String after, String prefix, String search) {
		return read(endpoint(ShowEntries.NONE).look(null, NAME, "locks", 1, after, prefix, search),
				ClusterDescriptors.Locks.class);
	}

	private static String json(ShowEntries shown, String part) {
		return JsonMapper.shared()
			.writeValueAsString(endpoint(shown).look(null, NAME, part, 1000, null, null, null).getBody());
	}

	private WebEndpointResponse<Object> put(String key, Long modRevision, String value, String base64) {
		return this.web.operate(null, NAME, "put", null, null, null, key, modRevision, value, base64, null, null, null);
	}

	private WebEndpointResponse<Object> delete(String key, Long modRevision) {
		return this.web.operate(null, NAME, "delete", null, null, null, key, modRevision, null, null, null, null, null);
	}

	private static void assertProblem(WebEndpointResponse<Object> answer, int status, String detail) {
		assertThat(answer.getBody()).isInstanceOfSatisfying(ClusterDescriptors.Problem.class, (problem) -> {
			assertThat(problem.detail()).contains(detail);
			assertThat(problem.status()).isEqualTo(status);
			assertThat(problem.outcome()).isEqualTo("NOT_APPLIED");
		});
	}

	@ImportAutoConfiguration(ClusterAutoConfiguration.class)
	static class Application {

	}

}
