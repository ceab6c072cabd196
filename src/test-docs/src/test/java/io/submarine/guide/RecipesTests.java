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
import io.submarine.cluster.test.TestCluster;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that the recipes behave as documented. The first tests follow the advice of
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
	// @formatter:on

	@Test
	void featureFlagWorkerIdSemaphoreAndLeaderMessageRecipesWorkAcrossTwoInstances() throws InterruptedException {
		try (TestCluster instances = TestCluster.serverList(Jobs.class).size(1).start()) {
			Jobs leader = instances.instance(0).bean(Jobs.class);
			await().until(
					() -> instances.instance(0).bean(LeaderElection.class).isLeader() && leader.done.contains("mail"));
			ConfigurableApplicationContext context = instances.add().context();
			Jobs second = context.getBean(Jobs.class);
			assertThat(second.awaitTwoInstances(30)).isTrue();
			leader.turn("search", true);
			await().until(() -> second.isOn("search"));
			assertThat(second.isOn("other")).isFalse();

			Jobs.Worker first = leader.takeNumber();
			Jobs.Worker next = second.takeNumber();
			assertThat(List.of(first.number(), next.number())).containsExactly(0, 1);
			first.lock().close();
			next.lock().close();

			List<Boolean> exports = new ArrayList<>();
			exports.add(leader.tryExport(2,
					() -> exports.add(second.tryExport(2, () -> exports.add(second.tryExport(2, () -> {
					}))))));
			assertThat(exports).containsExactly(false, true, true);

			await().until(() -> context.getBean(LeaderElection.class).leader().isPresent());
			second.tellTheLeader("a.csv");
			await().until(() -> leader.done.contains("a.csv"));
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
