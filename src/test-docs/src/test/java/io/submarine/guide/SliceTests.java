package io.submarine.guide;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.ContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that a test slice does not start a cluster, as described in docs/testing.md.
 */
@ExtendWith(OutputCaptureExtension.class)
@JsonTest
@ContextConfiguration(classes = SliceTests.Application.class)
class SliceTests {

	@Test
	void testSliceStartsWithoutAClusterAndWarnsThatJobsAndLocksAreInactive(ApplicationContext context,
			CapturedOutput output) {
		assertThat(context.getBeanNamesForType(Cluster.class)).isEmpty();
		assertThat(context.getBean(Application.class).isLocked()).isFalse();
		assertThat(output).contains("Application.report, will not run", "Application.isLocked, run without a lock");
	}

	@EnableScheduling
	static class Application {

		@Scheduled(fixedDelay = 10, scheduler = "clusterScheduler")
		void report() {
		}

		@ClusterLocked(name = "a")
		boolean isLocked() {
			return ClusterLock.current().isPresent();
		}

	}

}
