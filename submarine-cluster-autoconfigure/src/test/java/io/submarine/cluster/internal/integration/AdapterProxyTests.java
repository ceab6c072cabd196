package io.submarine.cluster.internal.integration;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An application may have an aspect for the interface of another library, such as
 * {@code SessionRepository}. Spring Boot then creates a subclass of our implementation,
 * and startup fails if that class is final.
 */
class AdapterProxyTests {

	@ParameterizedTest
	@ValueSource(strings = { "session.ServletSessionRepository", "session.WebFluxSessionRepository",
			"ratelimit.DefaultClusterProxyManager", "shedlock.ClusterLockProvider", "lockregistry.ClusterLockRegistry",
			"cloud.ClusterDiscoveryClient", "cloud.ReactiveClusterDiscoveryClient",
			"security.SessionAuthorizedClientRepository", "security.WebSessionAuthorizedClientRepository" })
	void beanThatImplementsTheInterfaceOfAnotherLibraryCanBeProxied(String name) throws ClassNotFoundException {
		Class<?> type = Class.forName(getClass().getPackageName() + "." + name);
		ProxyFactory factory = new ProxyFactory();
		factory.setTargetClass(type);
		factory.setProxyTargetClass(true);
		assertThat(factory.getProxyClass(type.getClassLoader())).hasSuperclass(type);
	}

}
