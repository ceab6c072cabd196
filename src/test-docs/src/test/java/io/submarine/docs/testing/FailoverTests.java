package io.submarine.docs.testing;

import java.time.Duration;

import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.test.ApplicationInstance;
import io.submarine.cluster.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class FailoverTests {

	@RegisterExtension
	final TestCluster cluster = TestCluster.database(Jobs.class).properties("submarine.cluster.heartbeat-timeout=3s");

	@Test
	void importRunsAgainAfterTheLockHolderCrashes() {
		ApplicationInstance holder = this.cluster.instance(0);
		Jobs survivor = this.cluster.instance(1).bean(Jobs.class);
		holder.bean(ClusterLocks.class).acquire("import");
		assertThat(survivor.importAll()).isFalse();

		holder.crash();

		await().atMost(Duration.ofSeconds(30)).until(survivor::importAll);
	}

}
