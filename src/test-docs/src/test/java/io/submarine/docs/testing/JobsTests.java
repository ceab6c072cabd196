package io.submarine.docs.testing;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
class JobsTests {

	@Autowired
	private ClusterLocks locks;

	@Autowired
	private Jobs jobs;

	@Test
	void importIsSkippedWhileItsLockIsHeldElsewhere() {
		ClusterLock other = this.locks.acquire("import");
		assertThat(this.jobs.importAll()).isFalse();
		other.close();
		assertThat(this.jobs.importAll()).isTrue();
	}

}
