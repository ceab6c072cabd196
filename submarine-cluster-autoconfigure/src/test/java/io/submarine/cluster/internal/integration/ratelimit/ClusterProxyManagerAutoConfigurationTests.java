package io.submarine.cluster.internal.integration.ratelimit;

import java.time.Duration;
import java.util.stream.Stream;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

@Tag("server")
class ClusterProxyManagerAutoConfigurationTests {

	private static final String TIMEOUT = "submarine.cluster.rate-limits.timeout=30s";

	@RegisterExtension
	final Instances instances = new Instances(ClusterProxyManagerAutoConfiguration.class);

	private final ApplicationContextRunner mocked = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterProxyManagerAutoConfiguration.class))
		.withBean(Cluster.class, () -> mock(Cluster.class));

	@Test
	void bucketsAreSharedWithinANamespace() {
		assertThat(search(start("spring.application.name=shop")).tryConsume(3)).isTrue();
		assertThat(search(start("spring.application.name=billing")).getAvailableTokens()).isEqualTo(5);
		ClusterProxyManager other = start("submarine.cluster.web.namespace=shop");
		assertThat(search(other).getAvailableTokens()).isEqualTo(2);
		other.removeProxy("search/alice");
		assertThat(search(other).getAvailableTokens()).isEqualTo(5);
	}

	@Test
	void higherConfigurationVersionReplacesTheStoredLimit() {
		ClusterProxyManager buckets = start("spring.application.name=shop");
		search(buckets).tryConsume(1);
		BucketConfiguration newLimit = limit(50);
		Bucket bucket = buckets.builder()
			.withImplicitConfigurationReplacement(2, TokensInheritanceStrategy.PROPORTIONALLY)
			.build("search/alice", () -> newLimit);
		assertThat(bucket.getAvailableTokens()).isEqualTo(40);
	}

	@Test
	void serverOutageDoesNotRefillALimit() {
		ConfigurableApplicationContext server = this.instances.start(Object.class, TIMEOUT);
		ClusterProxyManager impatient = this.instances
			.start(Object.class, "submarine.cluster.rate-limits.timeout=100ms")
			.getBean(ClusterProxyManager.class);
		assertThat(search(server.getBean(ClusterProxyManager.class)).tryConsume(5)).isTrue();
		server.close();
		assertThatThrownBy(() -> search(impatient).tryConsume(1)).isInstanceOf(ClusterException.class);
	}

	@Test
	void localFallbackAppliesUnlessALimitOptsOut() {
		ConfigurableApplicationContext server = this.instances.start();
		ConfigurableApplicationContext client = this.instances.start(Object.class,
				"submarine.cluster.rate-limits.timeout=100ms", "submarine.cluster.rate-limits.local-fallback=true");
		server.close();
		ClusterProxyManager buckets = client.getBean(ClusterProxyManager.class);
		assertThat(search(buckets).tryConsume(5)).isTrue();
		assertThat(search(buckets).tryConsume(1)).isFalse();
		String user = "alice";
		BucketConfiguration limit = limit(3);
		Bucket attempts = buckets.withoutFallback().getProxy("login/" + user, () -> limit);
		assertThatThrownBy(() -> attempts.tryConsume(1)).isInstanceOf(ClusterException.class);
		SimpleMeterRegistry registry = new SimpleMeterRegistry();
		client.getBean(MeterBinder.class).bindTo(registry);
		assertThat(registry.get("submarine.cluster.buckets.fallbacks").functionCounter().count()).isEqualTo(2);
	}

	@Test
	void mockClusterUsesLocalBuckets() {
		this.mocked
			.run((context) -> assertThat(search(context.getBean(ClusterProxyManager.class)).tryConsume(1)).isTrue());
	}

	@Test
	void proxyManagerBacksOffWhenDisabledOrReplacedOrBucket4jIsMissing() {
		Stream
			.of(this.mocked.withPropertyValues("submarine.cluster.rate-limits.enabled=false"),
					this.mocked.withClassLoader(new FilteredClassLoader("io.github.bucket4j")),
					this.mocked.withBean(ProxyManager.class, () -> mock(ProxyManager.class)),
					this.mocked.withBean(AsyncProxyManager.class, () -> mock(AsyncProxyManager.class)))
			.forEach((runner) -> runner
				.run((context) -> assertThat(context).doesNotHaveBean(ClusterProxyManager.class)));
	}

	@Test
	void timeoutWithoutAUnitIsRejected() {
		this.mocked.withPropertyValues("submarine.cluster.rate-limits.timeout=2")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("rate-limits.timeout is 2 ms"));
	}

	private ClusterProxyManager start(String property) {
		return this.instances.start(Object.class, TIMEOUT, property).getBean(ClusterProxyManager.class);
	}

	private static Bucket search(ClusterProxyManager buckets) {
		return buckets.getProxy("search/alice", () -> limit(5));
	}

	private static BucketConfiguration limit(int tokens) {
		return BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(tokens).refillIntervally(tokens, Duration.ofHours(1)))
			.build();
	}

}
