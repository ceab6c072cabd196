package io.submarine.cluster.internal.integration.ratelimit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.tck.AbstractDistributedBucketTest;
import io.github.bucket4j.tck.ProxyManagerSpec;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the tests that Bucket4j publishes for its backends against a real server. The
 * fallback is disabled, so that local buckets cannot hide a failure.
 */
@Execution(ExecutionMode.CONCURRENT)
class Bucket4jCompatibilityTests extends AbstractDistributedBucketTest {

	private static final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	@BeforeAll
	static void start(@TempDir Path directory) {
		TestPropertyValues.of("submarine.cluster.data-dir=" + directory, "submarine.cluster.await-quorum=60s")
			.applyTo(context);
		context.register(ClusterAutoConfiguration.class);
		context.refresh();
		specs = List.of(new ProxyManagerSpec<>("cluster", () -> UUID.randomUUID().toString(), ManagerBuilder::new)
			.checkExpiration());
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	@Test
	void bucket4jVersionMatchesTheVersionSelectedByTheBuild() {
		assertThat(Bucket.class.getProtectionDomain().getCodeSource().getLocation().getPath())
			.endsWith(System.getProperty("tests.bucket4j") + ".jar");
	}

	static final class ManagerBuilder extends AbstractProxyManagerBuilder<String, ClusterProxyManager, ManagerBuilder> {

		@Override
		public ClusterProxyManager build() {
			ClusterInstance instance = (ClusterInstance) context.getBean(Cluster.class);
			ClientSideConfig config = getClientSideConfig();
			return new DefaultClusterProxyManager(config,
					new SharedBuckets(instance.transientEntries(), "test", Duration.ofSeconds(30), config),
					new LocalBuckets(Clock.SYSTEM), false);
		}

		@Override
		public boolean isExpireAfterWriteSupported() {
			return true;
		}

	}

}
