package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.testing.Certificates;
import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** The server list changes while each server has a certificate for its own host only. */
@Tag("server")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs more than one loopback address")
class ListChangedWithCertificatesTests {

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final int ADDED = 3;

	private final Certificates authority = new Certificates();

	private final List<ServerAddress> addresses = IntStream.rangeClosed(1, 4)
		.mapToObj((host) -> new ServerAddress("127.0.0." + host, FreePorts.next()))
		.toList();

	private final Map<Integer, ConfigurableApplicationContext> contexts = new HashMap<>();

	@TempDir
	private Path directory;

	@AfterEach
	void closeAll() {
		this.contexts.values().forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void certificateGrantsServerAccessOnlyWhileItsHostIsAClusterServer() throws IOException {
		for (int server = 0; server < 3; server++) {
			start(server, 3);
		}
		awaitVoters(0, 3);
		start(ADDED, 4);
		assertRejectedAsServerAndWorkingAsClient();

		// Server 2 keeps the old list.
		restart(0, 4);
		restart(1, 4);
		awaitVoters(ADDED, 4);
		awaitVoters(2, 4);
		ServerAddress added = this.addresses.get(ADDED);
		await().ignoreExceptions().untilAsserted(() -> {
			ServerAddress leader = server(2).view().leader();
			if (!added.equals(leader)) {
				server(this.addresses.indexOf(leader)).transferLeadership(added, LIMIT).join();
			}
			assertThat(server(2).view().leader()).isEqualTo(added);
		});
		assertWorks(2);

		// These two servers must accept a leader that is not in their server list.
		restart(0, 3);
		restart(1, 3);
		assertWorks(1);
		start(ADDED, 3);
		awaitVoters(0, 3);
		await().until(() -> server(ADDED).view().role() == RaftRole.CLIENT);
		start(ADDED, 3);
		assertRejectedAsServerAndWorkingAsClient();
	}

	private void assertRejectedAsServerAndWorkingAsClient() {
		long before = rejected();
		await().untilAsserted(() -> assertThat(server(ADDED).view().role()).isEqualTo(RaftRole.CLIENT));
		assertWorks(ADDED);
		await().until(() -> rejected() > before);
	}

	private long rejected() {
		return IntStream.range(0, 3)
			.mapToLong((server) -> ((MonitoredServer) server(server)).stats()
				.port()
				.refused()
				.get(ConnectionRefusal.NOT_ALLOWED))
			.sum();
	}

	private void assertWorks(int server) {
		Cluster cluster = this.contexts.get(server).getBean(Cluster.class);
		await().until(cluster::view, (view) -> view.status() == ClusterStatus.AVAILABLE);
		cluster.metadata().put("writer", server);
		assertThat(cluster.metadata().get("writer", Integer.class)).contains(server);
	}

	private void awaitVoters(int server, int count) {
		await().until(server(server)::view,
				(view) -> view.status() == ClusterStatus.AVAILABLE && view.servers().size() == count);
	}

	private ClusterServer server(int server) {
		return this.contexts.get(server).getBean(ClusterServer.class);
	}

	private void restart(int server, int listed) throws IOException {
		start(server, listed);
		await().until(server(server)::view, (view) -> view.status() == ClusterStatus.AVAILABLE);
	}

	private void start(int server, int listed) throws IOException {
		if (this.contexts.containsKey(server)) {
			this.contexts.remove(server).close();
		}
		ServerAddress self = this.addresses.get(server);
		Path folder = this.directory.resolve(self.host());
		this.contexts.put(server, new SpringApplicationBuilder(SecuredClusterTests.Application.class)
			.web(WebApplicationType.NONE)
			.properties(Certificates.write(folder,
					this.authority.issue((certificate) -> certificate.addSanIpAddress(self.host())), this.authority))
			.properties(
					"submarine.server.addr="
							+ StringUtils.collectionToCommaDelimitedString(this.addresses.subList(0, listed)),
					"submarine.cluster.self=" + self, "submarine.cluster.data-dir=" + folder,
					"submarine.cluster.operation-timeout=20s")
			.run());
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(LIMIT);
	}

}
