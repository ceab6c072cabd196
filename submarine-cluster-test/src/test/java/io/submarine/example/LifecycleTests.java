package io.submarine.example;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.test.ApplicationInstance;
import io.submarine.cluster.test.TestCluster;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests how a cluster starts and ends, and what it leaves behind. */
class LifecycleTests {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void closedClusterLeavesNoThreadPortFileOrDatabase(boolean database) throws Exception {
		Set<Thread> before = Thread.getAllStackTraces().keySet();
		TestCluster cluster = database ? TestCluster.database(Shop.class) : TestCluster.serverList(Shop.class);
		Environment environment;
		int port;
		try (cluster) {
			cluster.start();
			environment = cluster.instance(0).bean(Environment.class);
			port = database ? cluster.instance(0).port()
					: cluster.instance(0).bean(Cluster.class).server().orElseThrow().address().port();
			assertThat(Path.of(environment.getRequiredProperty("submarine.cluster.data-dir"))).exists();
			assertThat(cluster.running())
				.extracting((instance) -> instance.bean(Environment.class).getProperty("spring.jpa.hibernate.ddl-auto"))
				.containsExactly("create", "none", "none");
		}

		assertThat(Path.of(environment.getRequiredProperty("submarine.cluster.data-dir")).getParent()).doesNotExist();
		new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
		String url = "jdbc:h2:mem:" + environment.getProperty("spring.datasource.name") + ";IFEXISTS=TRUE";
		assertThatExceptionOfType(SQLException.class)
			.isThrownBy(() -> DriverManager.getConnection(url, "sa", "").close())
			.withMessageContaining("not found");
		await().pollInSameThread()
			.atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
				.filteredOn((thread) -> !before.contains(thread))
				.extracting(Thread::getName)
				// JRaft keeps one pool of a fixed size for all servers in the JVM.
				.allMatch((name) -> name.startsWith("Append-Entries-Thread-Send")));
	}

	@Test
	void clusterDeletesOnlyItsOwnRowsFromPostgresEvenAfterAllInstancesHaveCrashed() {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		try (PostgresServer postgres = PostgresServer.start()) {
			String url = postgres.createDatabase();
			JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
			try (TestCluster cluster = TestCluster.database(Shop.class)
				.size(2)
				.property("spring.datasource.url", () -> url)
				.start()) {
				cluster.instance(0).bean(ClusterMetadataTemplate.class).put("color", "red");
				cluster.instance(0).crash();
				assertThat(cluster.instance(1).bean(ClusterMetadataTemplate.class).get("color", String.class))
					.contains("red");
				cluster.instance(1).crash();
				jdbc.update("INSERT INTO submarine_head VALUES ('another')");
			}
			assertThat(jdbc.queryForList("SELECT name FROM submarine_head UNION SELECT name FROM submarine_log "
					+ "UNION SELECT name FROM submarine_snapshot", String.class))
				.containsExactly("another");
		}
	}

	@Test
	void failedStartupNamesTheInstanceAndClosesTheOthers() {
		TestCluster cluster = TestCluster.serverList(Shop.class).propertiesOf(1, "shop.broken=true");
		assertThatIllegalStateException().isThrownBy(cluster::start)
			.withMessageContainingAll("failed to start as instance-1", "The shop is broken");
		assertThatIllegalStateException().isThrownBy(cluster::running).withMessageContaining("is not running");
		await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet()).extracting(Thread::getName)
			.doesNotContain("shop-worker", "instance-2"));
	}

	@Test
	void separateInMemoryDatabasesAreRejected() {
		TestCluster cluster = TestCluster.database(Shop.class)
			.size(2)
			.properties("spring.sql.init.mode=never")
			.propertiesOf(0, "spring.datasource.url=jdbc:h2:mem:one")
			.propertiesOf(1, "spring.datasource.url=jdbc:h2:mem:two");
		assertThatIllegalStateException().isThrownBy(cluster::start)
			.withMessageContainingAll("jdbc:h2:mem:one and jdbc:h2:mem:two", "cannot form a cluster");
	}

	@Test
	void crashReportsAThreadThatIgnoresInterrupts() {
		CompletableFuture<Boolean> released = new CompletableFuture<>();
		try (TestCluster cluster = TestCluster.database(Shop.class)
			.size(1)
			.initializer((context) -> context.addApplicationListener((event) -> {
				if (event instanceof ApplicationReadyEvent) {
					new Thread(() -> released.join(), "stubborn").start();
				}
			}))
			.start()) {
			try {
				assertThatIllegalStateException().isThrownBy(cluster.instance(0)::crash)
					.withMessageContainingAll("instance-0", "[stubborn]");
			}
			finally {
				released.complete(true);
			}
		}
	}

	@Test
	void invalidConfigurationIsRejected() {
		TestCluster cluster = TestCluster.database(Shop.class);
		assertThatIllegalArgumentException().isThrownBy(() -> cluster.size(0)).withMessageContaining("its size is 0");
		assertThatIllegalArgumentException().isThrownBy(() -> cluster.properties("--a=b"))
			.withMessageContaining("'--a=b'");
		assertThatIllegalStateException().isThrownBy(() -> cluster.instance(0))
			.withMessageContaining("@RegisterExtension");
		assertThatIllegalStateException().isThrownBy(cluster.propertiesOf(3, "a=b")::start)
			.withMessageContaining("instance 3");
	}

	@Nested
	class StaticField {

		@RegisterExtension
		static final TestCluster cluster = TestCluster.database(Shop.class).size(2);

		@RepeatedTest(2)
		void dataRemainsAndInstancesAreRestoredBeforeEachTest(RepetitionInfo repetition) {
			List<ApplicationInstance> instances = cluster.running();
			assertThat(instances).hasSize(2)
				.allMatch((instance) -> instance.bean(Cluster.class).view().status() == ClusterStatus.AVAILABLE);
			ClusterMetadataTemplate store = instances.get(0).bean(ClusterMetadataTemplate.class);
			assertThat(store.get("test", Integer.class).orElse(0)).isEqualTo(repetition.getCurrentRepetition() - 1);
			store.put("test", repetition.getCurrentRepetition());
			instances.get(0).isolate();
			instances.get(1).stop();
		}

	}

	@Nested
	class InstanceField {

		@RegisterExtension
		final TestCluster cluster = TestCluster.database(Shop.class).size(1);

		@RepeatedTest(2)
		void eachTestHasAnEmptyCluster() {
			ClusterMetadataTemplate store = this.cluster.instance(0).bean(ClusterMetadataTemplate.class);
			assertThat(store.get("test", Integer.class)).isEmpty();
			store.put("test", 1);
		}

	}

}
