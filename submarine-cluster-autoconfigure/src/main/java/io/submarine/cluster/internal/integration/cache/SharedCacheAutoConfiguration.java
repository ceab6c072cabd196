package io.submarine.cluster.internal.integration.cache;

import java.util.Objects;

import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.SharedCacheProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.util.LambdaSafe;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Auto-configuration that propagates evictions between instances for the caches listed in
 * {@code submarine.cluster.caches}.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnBean(Cluster.class)
@Conditional(SharedCacheAutoConfiguration.CachesAreListed.class)
@EnableConfigurationProperties(SharedCacheProperties.class)
final class SharedCacheAutoConfiguration {

	private static final String EVICTIONS = "submarine.cacheEvictions";

	@Bean(EVICTIONS)
	static CacheEvictions cacheEvictions(Environment environment, ObjectProvider<Cluster> cluster,
			ObjectProvider<ClusterInstance> instances, ConfigurableListableBeanFactory beans) {
		// In database mode, the cluster closes together with its DataSource, which Spring
		// destroys before the post-processors. Pending evictions must be sent first.
		for (String name : beans.getBeanNamesForType(Cluster.class, false, false)) {
			beans.registerDependentBean(name, EVICTIONS);
		}
		return new CacheEvictions(SharedCacheProperties.of(environment).caches(),
				() -> ClusterParts.findServices(cluster.getObject(), instances).map(Services::events));
	}

	static final class CachesAreListed implements Condition {

		@Override
		public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
			return !SharedCacheProperties.of(context.getEnvironment()).caches().isEmpty();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass({ CacheMeterBinderProvider.class, MeterBinder.class })
	static final class MetricsConfiguration {

		@Bean("submarine.sharedCacheMeters")
		SharedCacheMeters sharedCacheMeters(ObjectProvider<CacheMeterBinderProvider<?>> providers) {
			return new SharedCacheMeters(providers);
		}

	}

	/**
	 * Provides cache metrics for a {@link SharedCache} by delegating to the provider for
	 * the underlying cache. Spring Boot selects the provider by the cache's class, which
	 * the decorator hides.
	 */
	record SharedCacheMeters(
			ObjectProvider<CacheMeterBinderProvider<?>> providers) implements CacheMeterBinderProvider<SharedCache> {

		@Override
		@SuppressWarnings("unchecked")
		public @Nullable MeterBinder getMeterBinder(SharedCache cache, Iterable<Tag> tags) {
			return LambdaSafe.callbacks(CacheMeterBinderProvider.class, this.providers.stream().toList(), cache.local)
				.invokeAnd((provider) -> provider.getMeterBinder(cache.local, tags))
				.filter(Objects::nonNull)
				.findFirst()
				.orElse(null);
		}

	}

}
