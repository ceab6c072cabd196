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
 * All tests share one cluster, since its start costs more than most of them. Those that
 * count log lines run first, and the one that kills most runs last.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SampleClusterTests {

	private static final SampleServers servers = new SampleServers(properties());

	private static String[] properties() {
		List<String> properties = new ArrayList<>(Interpreters.properties());
		properties.add(LogLines.PROPERTY);
		properties.add("management.endpoint.cluster.access=unrestricted");
		// With this permission a server has a listener, and the meters of one.
		properties.add("submarine.cluster.events.allow-shutdown=true");
		// Leadership moves only when a test wants it to, also on a busy machine.
		properties.add("submarine.cluster.election-timeout=3s");
		properties.add("submarine.cluster.heartbeat-interval=1s");
		// Otherwise a server that is far ahead of the others starts without its watches.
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
	void startLogsAFewLines() {
		new QuietLog(servers).checkStart();
	}

	@Test
	@Order(2)
	void orderlyRestartsLogNothingAboveInfo() {
		new QuietLog(servers).restartEachInOrder();
	}

	@Test
	@Order(3)
	void deadServerIsLoggedOnce() {
		new QuietLog(servers).killAFollower();
	}

	@Test
	@Order(4)
	@EnabledIf(value = "io.submarine.cluster.integration.monitoring.Prometheus#isThereOrMustBe",
			disabledReason = "needs Prometheus, of Debian's package prometheus")
	void serversAreScrapedRulesAreLoadedAndNoPanelOfTheDashboardIsEmpty() throws IOException {
		new Scraping(servers).check();
	}

	@Test
	@Order(5)
	void leadershipIsMovedServersAreDrainedAndMembersExpelled() {
		Operator operator = new Operator(servers);
		operator.transferLeadership();
		operator.drainTheLeader();
		operator.expelAMember();
		operator.sendWrongRequests();
		operator.takeSnapshot();
	}

	@Test
	@Order(6)
	void runsContinueWithoutTheServerThatStartedThemAndALostInterpreterIsReplaced() {
		new Interpreters(servers).runThroughKills();
	}

}
