package io.submarine.cluster.internal.integration.ratelimit;

import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.actuator.metrics.Meters;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.properties.RateLimitProperties;
import io.submarine.cluster.internal.properties.WebNamespaceProperties;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.ratelimit.ClusterProxyManager;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;

/**
 * Auto-configuration for {@link ClusterProxyManager}. The class in the condition does not
 * exist in old Bucket4j versions, so applications that use those versions still start.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration",
		beforeName = "org.springframework.cloud.gateway.config.GatewayAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(AbstractProxyManagerBuilder.class)
@ConditionalOnBean(Cluster.class)
@ConditionalOnMissingBean({ ProxyManager.class, AsyncProxyManager.class })
@ConditionalOnBooleanProperty(name = "submarine.cluster.rate-limits.enabled", matchIfMissing = true)
@EnableConfigurationProperties({ RateLimitProperties.class, WebNamespaceProperties.class })
final class ClusterProxyManagerAutoConfiguration {

	@Bean("submarine.proxyManager")
	DefaultClusterProxyManager proxyManager(Cluster cluster, ObjectProvider<ClusterInstance> instances,
			RateLimitProperties properties, WebNamespaceProperties web) {
		ClientSideConfig config = ClientSideConfig.getDefault();
		SharedBuckets shared = ClusterParts.findServices(cluster, instances)
			.map((services) -> new SharedBuckets(services.transientEntries(),
					web.namespaceOr(services.applicationName()), properties.timeout(), config))
			.orElse(null);
		return new DefaultClusterProxyManager(config, shared, new LocalBuckets(Clock.SYSTEM),
				properties.localFallback());
	}

	@Bean("submarine.asyncProxyManager")
	AsyncProxyManager<String> asyncProxyManager(ClusterProxyManager manager) {
		return manager.asAsync();
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterBinder.class)
	static final class MetricsConfiguration {

		@Bean("submarine.rateLimitMeters")
		MeterBinder rateLimitMeters(ObjectProvider<DefaultClusterProxyManager> managers, Cluster cluster) {
			// A test can replace the manager with a mock, which has no counters.
			return (registry) -> managers.ifAvailable((manager) -> {
				Meters meters = new Meters(registry, Tags.of("cluster", String.valueOf(cluster.name())));
				meters.count("buckets.fallbacks",
						"Number of calls that used a local bucket because the cluster was unavailable",
						manager::fallbacks);
				meters.count("buckets.overflows",
						"Number of buckets that were created while their limit had more keys than the cluster can track",
						manager::overflows);
			});
		}

	}

}
