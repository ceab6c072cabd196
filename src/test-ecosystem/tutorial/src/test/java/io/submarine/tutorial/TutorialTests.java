package io.submarine.tutorial;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.testing.FreePorts;
import io.submarine.tutorial.Customer.Window;
import io.submarine.tutorial.Shop.Instance;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.h2.tools.Server;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static io.submarine.tutorial.Tutorial.CONNECT;
import static io.submarine.tutorial.Tutorial.REPORT;
import static io.submarine.tutorial.Tutorial.find;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Performs the steps of {@code docs/getting-started.md} with real processes. The changes
 * to the shop and the expected findings are read from that page. The processes write
 * their logs to {@code target/surefire-reports}.
 */
class TutorialTests {

	private static final String WARNING = "still local to each instance";

	private static final String JOB = "Orders so far: ";

	private final String databasePort = String.valueOf(FreePorts.next());

	private final Customer alice = new Customer();

	@Test
	@Timeout(value = 10, unit = TimeUnit.MINUTES)
	void shopMovesToTwoInstancesAndSurvivesTheKillOfOne(@TempDir Path directory) throws Exception {
		String options = find("org.h2.tools.Server (.*) -baseDir", section(CONNECT)).get(0);
		Server database = Server.createTcpServer((options.replace(' ', '\n') + "\n-baseDir\n" + directory).split("\n"))
			.start();
		try (Shop shop = new Shop("shop", directory)) {
			edit(shop, CONNECT);
			List<Instance> two = start(shop, CONNECT);
			assertThatStateIsLocal(two);
			two.forEach((instance) -> instance.process().destroy());
			await().until(() -> two.stream().noneMatch((instance) -> instance.process().isAlive()));

			edit(shop, REPORT);
			List<Instance> shared = start(shop, "Run the shop on two instances");
			this.alice.logIn(shared.get(0));
			for (Instance instance : shared) {
				await().untilAsserted(() -> assertThat(cluster(instance, "/submarine-server/local-state"))
					.hasToString("{\"checked\":true,\"findings\":[]}"));
				assertThat(instance.log()).doesNotContain(WARNING);
				awaitServers(instance, shared);
			}
			assertThatAnOrderReachesAll(shared, 1);

			Instance runner = awaitJobOnOnlyOne(shared, 1);
			runner.process().destroyForcibly().waitFor();
			List<Instance> survivors = shared.stream().filter((instance) -> !instance.equals(runner)).toList();
			assertThatAnOrderReachesAll(survivors, 2);
			awaitJobOnOnlyOne(survivors, 2);
			awaitServers(survivors.get(0), survivors);
		}
		finally {
			database.stop();
		}
	}

	private void awaitServers(Instance observer, List<Instance> servers) {
		await().untilAsserted(
				() -> assertThat(cluster(observer, "/submarine-server/servers").findValuesAsString("address"))
					.containsExactlyInAnyOrderElementsOf(servers.stream().map(Instance::id).toList()));
	}

	private void assertThatStateIsLocal(List<Instance> instances) throws Exception {
		List<String> findings = find("\\*\\*`\\[(.+?)]`", section(REPORT));
		assertThat(findings).hasSize(3);
		List<String> sessionSetup = find("<artifactId>(.*)</artifactId>", section(REPORT));
		assertThat(sessionSetup).hasSize(1);
		for (Instance instance : instances) {
			assertThat(this.alice.get(instance, "/index.html").statusCode()).as("redirect to the login").isEqualTo(302);
			this.alice.logIn(instance);
			await().untilAsserted(() -> {
				assertThat(instance.log()).contains(WARNING, JOB).contains(findings).contains(sessionSetup);
				assertThat(cluster(instance, "/submarine-server/local-state").findValuesAsString("id"))
					.isEqualTo(findings);
			});
		}
	}

	private void assertThatAnOrderReachesAll(List<Instance> instances, int order) throws Exception {
		// This fills the caches, so the new figure can appear only after an eviction.
		awaitSales(instances, order - 1);
		List<Window> windows = instances.stream().map(this.alice::open).toList();
		for (Window window : windows) {
			window.send("CONNECT\naccept-version:1.2\n\n");
			await().until(() -> window.text().contains("CONNECTED"));
			window.send("SUBSCRIBE\nid:news\ndestination:/topic/news\n\n");
		}
		// The simple broker does not confirm subscriptions.
		await().until(() -> {
			windows.get(0).send("SEND\ndestination:/topic/news\n\nsubscribed");
			return windows.stream().allMatch((window) -> window.text().contains("subscribed"));
		});
		windows.get(0).order("tea");
		awaitSales(instances, order);
		for (Window window : windows) {
			await().untilAsserted(() -> assertThat(window.text()).containsOnlyOnce("alice has ordered tea."));
			window.socket().abort();
		}
	}

	private void awaitSales(List<Instance> instances, int sales) {
		for (Instance instance : instances) {
			await().untilAsserted(
					() -> assertThat(this.alice.get(instance, "/sales/tea").body()).isEqualTo(String.valueOf(sales)));
		}
	}

	/**
	 * Waits for two runs, and returns the instance of the last one. If the job were
	 * local, two instances would log a run for the same period of five seconds.
	 */
	private static Instance awaitJobOnOnlyOne(List<Instance> instances, int orders) {
		NavigableMap<Long, Instance> runs = new TreeMap<>();
		await().until(() -> {
			for (Instance instance : instances) {
				instance.log().lines().filter((line) -> line.endsWith(JOB + orders)).forEach((line) -> {
					long period = OffsetDateTime.parse(line.substring(0, line.indexOf(' '))).toEpochSecond() / 5;
					assertThat(runs.put(period, instance)).as(line).isIn(null, instance);
				});
			}
			return runs.size() >= 2;
		});
		return runs.lastEntry().getValue();
	}

	private void edit(Shop shop, String heading) throws IOException {
		Tutorial.apply(section(heading), shop);
		shop.build();
	}

	private List<Instance> start(Shop shop, String heading) throws IOException {
		List<Instance> instances = new ArrayList<>();
		for (String command : find("java -jar (.*)", section(heading))) {
			assertThat(command).matches("examples/shop/target/shop.jar --server.port=\\d+");
			instances.add(shop.start());
		}
		assertThat(instances).hasSizeGreaterThan(1);
		String probe = find("httpGet: \\{path: (.*?),", section("Deploy on Kubernetes")).get(0);
		Customer kubelet = new Customer();
		for (Instance instance : instances) {
			await().atMost(Duration.ofMinutes(4))
				.failFast("The shop has exited. See " + instance.logFile(), () -> !instance.process().isAlive())
				.ignoreExceptionsInstanceOf(IOException.class)
				.until(() -> kubelet.get(instance, probe).statusCode() == 200);
		}
		return instances;
	}

	private JsonNode cluster(Instance instance, String path) throws Exception {
		return JsonMapper.shared().readTree(this.alice.get(instance, "/actuator/cluster" + path).body());
	}

	private String section(String heading) throws IOException {
		return Tutorial.section(heading).replace("9092", this.databasePort);
	}

	private static ConditionFactory await() {
		return Awaitility.await()
			.atMost(Duration.ofMinutes(1))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(250));
	}

}
