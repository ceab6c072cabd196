package io.submarine.cluster.bridge.cloud;

import java.util.List;

import org.aopalliance.intercept.MethodInterceptor;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Keeps members out of the cache of Spring Cloud LoadBalancer, which would offer a
 * stopped one for 35 s. The directory is a local copy already. To evict at each change
 * would not do: a look-up that began before the change can fill the cache after it.
 * Instances of other registries are cached as usual.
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
