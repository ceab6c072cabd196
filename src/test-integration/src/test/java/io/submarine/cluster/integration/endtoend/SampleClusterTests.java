package io.submarine.cluster.integration.endtoend;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.monitoring.Scraping;
import io.submarine.cluster.integration.processes.SampleServers;
import io.submarine.cluster.integration.processes.TestFolder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * All tests share one cluster, because starting a cluster takes longer than most tests.
 * The tests that count log lines run first, and the most destructive test runs last.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SampleClusterTests {

	private static final SampleServers servers = new SampleServers(properties());

	private static String[] properties() {
		List<String> properties = new ArrayList<>(Interpreters.properties());
		properties.add(LogLines.PROPERTY);
		properties.add("management.endpoint.cluster.access=unrestricted");
		// This property registers an event listener, so that the listener metrics exist.
		properties.add("submarine.cluster.events.allow-shutdown=true");
		// A long timeout prevents unintended elections on a busy machine.
		properties.add("submarine.cluster.election-timeout=3s");
		properties.add("submarine.cluster.heartbeat-interval=1s");
		// Otherwise, a server that starts long before the other servers would start
		// without its watches.
		properties.add("submarine.cluster.await-quorum=3m");
		return properties.toArray(String[]::new);
	}

	@BeforeAll
	static void start() {
		servers.start(TestFolder.create("SampleClusterTests"));
	}

	@AfterAll
	static void stop() throws IOException {
		servers.stop(true);
	}

	@BeforeEach
	void restartKilledServers() {
		IntStream.range(0, 3).filter((server) -> !servers.process(server).isAlive()).forEach(servers::restart);
	}

	@Test
	@Order(1)
	void libraryLogsAtMostTenLinesAtStartup() {
		new QuietLog(servers).checkStart();
	}

	@Test
	@Order(2)
	void gracefulRestartsLogNoWarningsOrErrors() {
		new QuietLog(servers).restartEachInOrder();
	}

	@Test
	@Order(3)
	void leaderLogsACrashedFollowerOnlyOnce() {
		new QuietLog(servers).killAFollower();
	}

	@Test
	@Order(4)
	@EnabledIf(value = "io.submarine.cluster.integration.monitoring.Prometheus#isThereOrMustBe",
			disabledReason = "needs Prometheus, of Debian's package prometheus")
	void prometheusScrapesServersLoadsAlertRulesAndHasDataForEveryDashboardPanel() throws IOException {
		new Scraping(servers).check();
	}

	@Test
	@Order(5)
	void actuatorEndpointTransfersLeadershipDrainsAServerAndExpelsAMember() {
		Operator operator = new Operator(servers);
		operator.transferLeadership();
		operator.drainTheLeader();
		operator.expelAMember();
		operator.sendWrongRequests();
		operator.takeSnapshot();
	}

	@Test
	@Order(6)
	void runningParagraphSurvivesAServerCrashAndACrashedInterpreterIsReplaced() {
		new Interpreters(servers).runThroughKills();
	}

}
