package io.submarine.example;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.test.ApplicationInstance;
import io.submarine.cluster.test.TestCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Each test runs in database mode and with a server list. */
class FailoverTests {

	private static final Duration WAIT = Duration.ofSeconds(60);

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void crashedInstanceReleasesNothingAndWritesNothing(boolean database) throws Exception {
		try (TestCluster cluster = cluster(database).properties("submarine.cluster.heartbeat-timeout=10m").start()) {
			ApplicationInstance crashed = cluster.instance(0);
			ApplicationInstance survivor = cluster.instance(1);
			await().atMost(WAIT).until(() -> survivor.bean(ClusterMembers.class).list().size() == 3);
			Thread worker = startWorker(crashed);

			crashed.crash();

			assertThat(worker.getStackTrace()).noneMatch((frame) -> frame.getClassName().equals(Shop.class.getName()));
			assertThat(store(survivor).get("goodbye", Boolean.class)).isEmpty();
			assertThat(survivor.bean(ClusterLocks.class).tryAcquire("import", Duration.ZERO)).isNull();
			assertThat(survivor.bean(ClusterMembers.class).list()).hasSize(3);
			assertThat(survivor.bean(JdbcTemplate.class).queryForList("SELECT * FROM orders")).isEmpty();
			assertThat(cluster.running()).containsExactly(survivor, cluster.instance(2));
			assertThatIllegalStateException().isThrownBy(crashed::port)
				.withMessageContainingAll("instance-0", "Call restart() first");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void onlyInstanceWritesNothingWhenItCrashesButDoesWhenItStops(boolean database) throws Exception {
		try (TestCluster cluster = cluster(database).size(1).start()) {
			ApplicationInstance only = cluster.instance(0);
			store(only).put("color", "red");
			startWorker(only);

			only.crash();
			only.restart();
			assertThat(store(only).get("color", String.class)).contains("red");
			assertThat(store(only).get("goodbye", Boolean.class)).isEmpty();
			only.bean(ClusterLocks.class).acquire("import").close();

			only.restart();
			assertThat(store(only).get("goodbye", Boolean.class)).contains(true);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void isolatedInstanceLosesItsLockAndCatchesUpWhenItIsReconnected(boolean database) {
		try (TestCluster cluster = cluster(database).properties("shop.name=all").start()) {
			ApplicationInstance isolated = cluster.instance(0);
			ApplicationInstance other = cluster.instance(1);
			ClusterLock lost = isolated.bean(ClusterLocks.class).acquire("import");

			isolated.isolate();
			await().atMost(WAIT)
				.ignoreExceptionsInstanceOf(ClusterException.class)
				.until(() -> other.bean(ClusterLocks.class).tryAcquire("import", Duration.ZERO) != null);
			assertThat(lost.isHeld()).isFalse();
			store(other).put("color", "blue");
			assertThatExceptionOfType(ClusterException.class)
				.isThrownBy(() -> store(isolated).get("color", String.class));
			assertThat(nameOf(isolated)).isEqualTo("all");

			isolated.reconnect();
			assertThat(store(isolated).get("color", String.class)).contains("blue");

			ApplicationInstance added = cluster.add("shop.name=added");
			assertThat(nameOf(added)).isEqualTo("added");
			assertThat(store(added).get("color", String.class)).contains("blue");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void dataSurvivesACrashOfAllInstances(boolean database) {
		try (TestCluster cluster = cluster(database).start()) {
			store(cluster.instance(0)).put("color", "green");
			cluster.running().forEach(ApplicationInstance::crash);

			cluster.start();

			assertThat(cluster.running()).hasSize(3).allSatisfy((instance) -> {
				assertThat(instance.bean(Cluster.class).view().status()).isEqualTo(ClusterStatus.AVAILABLE);
				assertThat(store(instance).get("color", String.class)).contains("green");
			});
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void crashEndsARunningJobAndAnotherInstanceTakesItOver(boolean database) {
		try (TestCluster cluster = cluster(database, EndlessJob.class).start()) {
			await().atMost(WAIT).until(() -> runners(cluster).size() == 1);
			ApplicationInstance runner = runners(cluster).get(0);
			EndlessJob job = runner.bean(EndlessJob.class);

			runner.crash();

			assertThat(job.running).isFalse();
			await().atMost(WAIT).until(() -> runners(cluster).size() == 1);
		}
	}

	private static List<ApplicationInstance> runners(TestCluster cluster) {
		return cluster.running().stream().filter((instance) -> instance.bean(EndlessJob.class).running).toList();
	}

	private static TestCluster cluster(boolean database, Class<?>... more) {
		return (database ? TestCluster.database(Shop.class, more) : TestCluster.serverList(Shop.class, more))
			.properties("submarine.cluster.heartbeat-timeout=3s");
	}

	private static Thread startWorker(ApplicationInstance instance) throws Exception {
		instance.bean(Shop.class).mayWork.complete(true);
		return instance.bean(Shop.class).working.get(WAIT.toSeconds(), TimeUnit.SECONDS);
	}

	private static ClusterMetadataTemplate store(ApplicationInstance instance) {
		return instance.bean(ClusterMetadataTemplate.class);
	}

	private static String nameOf(ApplicationInstance instance) {
		return RestClient.create().get().uri(instance.uri("/name")).retrieve().body(String.class);
	}

	@EnableScheduling
	static class EndlessJob {

		volatile boolean running;

		@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
		void run() throws InterruptedException {
			this.running = true;
			try {
				Thread.sleep(Duration.ofMinutes(5).toMillis());
			}
			finally {
				this.running = false;
			}
		}

	}

}
