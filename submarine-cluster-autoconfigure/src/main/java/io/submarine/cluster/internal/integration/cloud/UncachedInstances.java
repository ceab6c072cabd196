package io.submarine.cluster.internal.integration.cloud;

import java.util.List;

import org.aopalliance.intercept.MethodInterceptor;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Prevents Spring Cloud LoadBalancer from caching service instances that are cluster
 * members. That cache would keep routing requests to a stopped instance for up to 35
 * seconds, and it is unnecessary because the cluster directory is already a local copy.
 * Evicting the cache on every membership change would not be sufficient, because a lookup
 * that started before the change could repopulate the cache afterward. Service instances
 * from other registries are cached as usual.
 */
final class UncachedInstances implements BeanPostProcessor {

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (!(bean instanceof LoadBalancerCacheManager)) {
			return bean;
		}
		ProxyFactory manager = new ProxyFactory(bean);
		manager.addAdvice((MethodInterceptor) (call) -> {
			Object result = call.proceed();
			return (result instanceof Cache cache) ? withoutMembers(cache) : result;
		});
		return manager.getProxy();
	}

	private static Object withoutMembers(Cache cache) {
		ProxyFactory proxy = new ProxyFactory();
		proxy.setTarget(cache);
		proxy.addInterface(Cache.class);
		proxy.addAdvice((MethodInterceptor) (call) -> (call.getMethod().getName().equals("put")
				&& call.getArguments()[1] instanceof List<?> instances
				&& instances.stream().anyMatch(ClusterDiscoveryClient.Instance.class::isInstance)) ? null
						: call.proceed());
		return proxy.getProxy();
	}

}
