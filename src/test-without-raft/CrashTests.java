package io.submarine.examples.settings;

import java.time.Duration;

import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

class CrashTests {

	@RegisterExtension
	final TestCluster cluster = TestCluster.database(SettingsApplication.class)
		.size(2)
		.properties("submarine.cluster.heartbeat-timeout=3s");

	@Test
	void lockOfACrashedInstanceExpires() {
		this.cluster.instance(0).bean(ClusterLocks.class).acquire("import").detach();
		ClusterLocks survivor = this.cluster.instance(1).bean(ClusterLocks.class);
		assertThat(survivor.tryAcquire("import", Duration.ZERO)).isNull();
		this.cluster.instance(0).crash();
		assertThat(survivor.tryAcquire("import", Duration.ofMinutes(1))).isNotNull();
	}

}
