package io.submarine.docs.testing;

import java.time.Duration;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that the complete example of {@code docs/testing.md} tests. */
@SpringBootApplication
@Import(DataSourceAutoConfiguration.class)
class Jobs {

	private final ClusterLocks locks;

	Jobs(ClusterLocks locks) {
		this.locks = locks;
	}

	boolean importAll() {
		try (ClusterLock lock = this.locks.tryAcquire("import", Duration.ZERO)) {
			return lock != null;
		}
	}

}
