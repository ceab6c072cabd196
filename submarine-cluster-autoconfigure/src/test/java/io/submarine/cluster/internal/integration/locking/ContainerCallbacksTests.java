package io.submarine.cluster.internal.integration.locking;

import io.submarine.cluster.lock.ClusterLocked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;

class ContainerCallbacksTests {

	private static final String PROBLEM = "bypasses the proxy";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterLockedAutoConfiguration.class));

	@ParameterizedTest
	@ValueSource(classes = { Injected.class, Initializing.class, Disposable.class, Named.class })
	void clusterLockedOnAnInjectionOrLifecycleCallbackFailsStartup(Class<?> bean) {
		this.runner.withBean(bean)
			.run((context) -> assertThat(context).getFailure().hasMessageContainingAll(bean.getName(), PROBLEM));
	}

	@Test
	void clusterLockedOnACustomInitOrDestroyMethodFailsStartup() {
		withDefinition((bean) -> bean.setInitMethodName("shutdown"))
			.run((context) -> assertThat(context).getFailure().hasMessageContainingAll("init method", PROBLEM));
		withDefinition((bean) -> bean.setDestroyMethodName("shutdown"))
			.run((context) -> assertThat(context).getFailure().hasMessageContainingAll("destroy method", PROBLEM));
	}

	@Test
	void clusterLockedOnAnInferredDestroyMethodFailsStartup() {
		withDefinition((bean) -> bean.setDestroyMethodName(AbstractBeanDefinition.INFER_METHOD))
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("destroys bean 'custom'"));
		this.runner.withBean("closing", Closing.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("destroys bean 'closing'"));
		this.runner.withBean(Plain.class).run((context) -> assertThat(context).hasNotFailed());
	}

	private ApplicationContextRunner withDefinition(BeanDefinitionCustomizer customizer) {
		return this.runner.withBean("plain", Plain.class).withBean("custom", Plain.class, Plain::new, customizer);
	}

	static class Injected {

		@Autowired
		@ClusterLocked(name = "a")
		void work(Environment environment) {
		}

	}

	static class Initializing implements InitializingBean {

		@Override
		@ClusterLocked(name = "a")
		public void afterPropertiesSet() {
		}

	}

	static class Disposable implements DisposableBean {

		@Override
		@ClusterLocked(name = "a")
		public void destroy() {
		}

	}

	static class Named implements BeanNameAware {

		@Override
		@ClusterLocked(name = "a")
		public void setBeanName(String name) {
		}

	}

	static class Closing implements AutoCloseable {

		@Override
		@ClusterLocked(name = "a")
		public void close() {
		}

	}

	static class Plain {

		@ClusterLocked(name = "a")
		public void shutdown() {
		}

	}

}
