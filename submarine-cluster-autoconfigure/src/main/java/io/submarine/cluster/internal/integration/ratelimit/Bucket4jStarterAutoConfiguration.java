package io.submarine.cluster.internal.integration.ratelimit;

import com.giffing.bucket4j.spring.boot.starter.config.cache.AbstractCacheResolverTemplate;
import com.giffing.bucket4j.spring.boot.starter.config.cache.AsyncCacheResolver;
import com.giffing.bucket4j.spring.boot.starter.config.cache.SyncCacheResolver;
import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.ratelimit.ClusterProxyManager;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;

/**
 * Auto-configuration that offers the cluster as a backend to
 * {@code bucket4j-spring-boot-starter}. It runs before the starter's filters, which are
 * silently omitted if no backend has been defined yet. It runs last among the backends,
 * so that the starter's own backends take precedence.
 */
@AutoConfiguration(after = ClusterProxyManagerAutoConfiguration.class, beforeName = {
		"com.giffing.bucket4j.spring.boot.starter.config.aspect.Bucket4jAopConfig",
		"com.giffing.bucket4j.spring.boot.starter.config.filter.servlet.Bucket4JAutoConfigurationServletFilter",
		"com.giffing.bucket4j.spring.boot.starter.config.filter.reactive.webflux.Bucket4JAutoConfigurationWebfluxFilter",
		"com.giffing.bucket4j.spring.boot.starter.config.filter.reactive.gateway.Bucket4JAutoConfigurationSpringCloudGatewayFilter" })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(AbstractCacheResolverTemplate.class)
@ConditionalOnBean(name = "submarine.proxyManager")
@ConditionalOnProperty(name = "bucket4j.cache-to-use", havingValue = "submarine", matchIfMissing = true)
final class Bucket4jStarterAutoConfiguration {

	@Bean("submarine.syncCacheResolver")
	@ConditionalOnMissingBean
	SyncCacheResolver syncCacheResolver(ClusterProxyManager buckets) {
		return (cache) -> new NamedCache(buckets, cache, false).resolve(cache);
	}

	/** This bean activates the starter's reactive filters, which require WebFlux. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	static final class ReactiveConfiguration {

		@Bean("submarine.asyncCacheResolver")
		@ConditionalOnMissingBean
		AsyncCacheResolver asyncCacheResolver(ClusterProxyManager buckets) {
			return (cache) -> new NamedCache(buckets, cache, true).resolve(cache);
		}

	}

	/** Separates equal keys of different caches, as the starter's JCache backend does. */
	private static final class NamedCache extends AbstractCacheResolverTemplate<String> {

		private final ClusterProxyManager buckets;

		private final String prefix;

		private final boolean async;

		NamedCache(ClusterProxyManager buckets, String name, boolean async) {
			this.buckets = buckets;
			this.prefix = "bucket4j/" + TransientEntries.segment(name) + "/";
			this.async = async;
		}

		@Override
		public String castStringToCacheKey(String key) {
			return this.prefix + key;
		}

		@Override
		public boolean isAsync() {
			return this.async;
		}

		@Override
		public AbstractProxyManager<String> getProxyManager(String cache) {
			return this.buckets;
		}

	}

}
