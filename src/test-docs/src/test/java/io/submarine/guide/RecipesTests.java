package io.submarine.guide;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that the recipes behave as documented. The first tests are the examples from
 * docs/testing.md.
 */
@SpringBootTest(classes = Jobs.class)
class RecipesTests {

	@Autowired
	private Cluster cluster;

	@Autowired
	private ClusterLocks locks;

	@Autowired
	private Jobs jobs;

	// @formatter:off
	@Test
	void importIsSkippedWhileItsLockIsHeldElsewhere() {
		ClusterLock other = this.locks.acquire("import");
		assertThat(this.jobs.importAll()).isFalse();
		other.close();
		assertThat(this.jobs.importAll()).isTrue();
	}

	@Test
	void consumerStopsWhenTheInstanceLosesLeadership() {
		await().until(this.jobs::isConsuming);
		this.cluster.drain(Duration.ofSeconds(5)); // returns after the listeners
		assertThat(this.jobs.isConsuming()).isFalse();
		this.cluster.undrain();
	}

	ConfigurableApplicationContext startSecondInstance(String... more) {
		String[] arguments = { "--submarine.server.addr=" + this.cluster.server().orElseThrow().address(),
			"--submarine.cluster.role=client", "--submarine.cluster.self=", "--workbench.server.addr=", "--server.port=0",
			"--submarine.cluster.security.mode=auto", "--submarine.cluster.security.secret=",
			"--submarine.cluster.await-quorum=30s" };
		return SpringApplication.run(Jobs.class, StringUtils.concatenateStringArrays(arguments, more));
	}

	@Test
	void importRunsAfterTheLockHolderStopsWithoutReleasingTheLock() {
		try (var second = startSecondInstance("--submarine.cluster.heartbeat-interval=300ms",
				"--submarine.cluster.heartbeat-timeout=1s")) {
			second.getBean(ClusterLocks.class).acquire("import"); // not closed, as after a crash
		}
		await().until(this.jobs::importAll);
	}
	// @formatter:on

	@Test
	void featureFlagWorkerIdSemaphoreAndLeaderMessageRecipesWorkAcrossTwoInstances() throws InterruptedException {
		await().until(() -> this.locks.election("imports").isLeader() && this.jobs.done.contains("mail"));
		try (ConfigurableApplicationContext context = startSecondInstance()) {
			Jobs second = context.getBean(Jobs.class);
			assertThat(second.awaitTwoInstances(30)).isTrue();
			this.jobs.turn("search", true);
			await().until(() -> second.isOn("search"));
			assertThat(second.isOn("other")).isFalse();

			Jobs.Worker first = this.jobs.takeNumber();
			Jobs.Worker next = second.takeNumber();
			assertThat(List.of(first.number(), next.number())).containsExactly(0, 1);
			first.lock().close();
			next.lock().close();

			List<Boolean> exports = new ArrayList<>();
			exports.add(this.jobs.tryExport(2,
					() -> exports.add(second.tryExport(2, () -> exports.add(second.tryExport(2, () -> {
					}))))));
			assertThat(exports).containsExactly(false, true, true);

			await().until(() -> context.getBean(LeaderElection.class).leader().isPresent());
			second.tellTheLeader("a.csv");
			await().until(() -> this.jobs.done.contains("a.csv"));
			assertThat(second.done).isEmpty();
			assertThat(second.isConsuming()).isFalse();
		}
	}

	@Test
	void fencingTokenPreventsAStaleLockHolderFromOverwritingTheReceipt() {
		this.jobs.jdbc.sql("create table invoice (id bigint, receipt varchar, fence bigint not null default 0)")
			.update();
		this.jobs.jdbc.sql("insert into invoice (id) values (7)").update();
		this.jobs.bank = (invoice) -> {
			// While the bank call is in progress, the lease is revoked and the next lock
			// holder pays the invoice.
			this.jobs.bank = (again) -> "in time";
			ClusterMetadataTemplate metadata = this.cluster.metadata();
			metadata.leases()
				.revoke(metadata.list("_cluster/locks/invoices/", byte[].class).entries().get(0).leaseId());
			assertThat(this.jobs.pay(invoice)).isTrue();
			return "late";
		};
		assertThat(this.jobs.pay(7)).isFalse();
		assertThat(this.jobs.pay(7)).as("paid already").isFalse();
		assertThat(this.jobs.jdbc.sql("select receipt from invoice").query(String.class).single()).isEqualTo("in time");
		this.jobs.jdbc.sql("drop table invoice").update();
	}

	@Test
	void reportIsRenderedUnderItsLock() {
		assertThat(this.jobs.renderReport("may").join()).startsWith("may by ");
	}

	@Test
	void writeConditionalOnALockFailsAfterTheLockIsReleased() {
		ClusterLock lock = this.locks.acquire("invoices");
		this.jobs.markSent(lock);
		lock.close();
		assertThatExceptionOfType(ConditionFailedException.class).isThrownBy(() -> this.jobs.markSent(lock));
		this.jobs.sendInvoices();
		assertThat(this.jobs.done).anyMatch((job) -> job.startsWith("invoices "));
	}

}
