package io.submarine.cluster.internal.event;

import java.lang.reflect.Proxy;
import java.util.function.Consumer;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.NestedExceptionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Verifies that startup fails with an explanation if a listener method could never be
 * called.
 */
class InvalidListenerTests {

	private final TestListeners listeners = new TestListeners();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	@AfterEach
	void stop() {
		this.context.close();
		this.listeners.close();
	}

	private ClusterEventListeners start(Class<?> bean) {
		this.context.registerBean(Cluster.class, this.listeners::cluster);
		this.context.register(AnnotatedListenerTests.Infrastructure.class, bean);
		this.context.refresh();
		return this.context.getBean(ClusterEventListeners.class);
	}

	private void assertRefused(Class<?> bean, String reason) {
		Throwable thrown = catchThrowable(() -> start(bean));
		assertThat(thrown).isNotNull();
		assertThat(NestedExceptionUtils.getMostSpecificCause(thrown)).hasMessageContaining(reason);
	}

	@Test
	void listenerForAnUnregisteredEventTypeFailsStartup() {
		assertRefused(Unregistered.class, "Listener 'invalidListenerTests.Unregistered.on' would never be called");
	}

	static class Unregistered {

		@ClusterEventListener
		void on(String text) {
		}

	}

	@Test
	void listenerWithTwoPayloadParametersFailsStartup() {
		assertRefused(TwoPayloads.class, "must take a payload");
	}

	static class TwoPayloads {

		@ClusterEventListener
		void on(Note note, Ping ping) {
		}

	}

	@Test
	void listenerWithAMalformedConditionFailsStartup() {
		assertRefused(Malformed.class, "Expression [#payload.]");
	}

	static class Malformed {

		@ClusterEventListener(condition = "#payload.")
		void on(Note note) {
		}

	}

	@Test
	void listenerForAnUnknownClusterFailsStartup() {
		assertRefused(OtherCluster.class,
				"cluster 'workbench-server', but this instance does not belong to that cluster");
	}

	static class OtherCluster {

		@ClusterEventListener(cluster = "workbench-server")
		void on(Note note) {
		}

	}

	@Test
	void duplicateListenerIdFailsStartup() {
		assertRefused(SameIds.class, "Two listeners have the same ID 'a'");
	}

	static class SameIds {

		@ClusterEventListener(id = "a")
		void first(Note note) {
		}

		@ClusterEventListener(id = "a")
		void second(Note note) {
		}

	}

	@Test
	void listenerMethodHiddenByAJdkProxyFailsStartup() {
		this.context.registerBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {

			@Override
			public Object postProcessAfterInitialization(Object bean, String name) {
				return (bean instanceof Hidden) ? Proxy.newProxyInstance(getClass().getClassLoader(),
						new Class<?>[] { Consumer.class }, (proxy, method, arguments) -> null) : bean;
			}

		});
		assertRefused(Hidden.class, "Need to invoke method 'on'");
	}

	static class Hidden implements Consumer<String> {

		@ClusterEventListener
		void on(Note note) {
		}

		@Override
		public void accept(String text) {
		}

	}

	@Test
	void feedGapMethodWithAnExtraParameterFailsStartup() {
		assertRefused(WrongGap.class,
				"must take a payload, a ClusterEvent that wraps the payload, or both. Alternatively, it can take a FeedGap as its only parameter");
	}

	static class WrongGap {

		@ClusterEventListener
		void gap(Note note, FeedGap gap) {
		}

	}

	@Test
	void feedGapMethodInABeanWithoutOtherListenersFailsStartup() {
		assertRefused(OnlyGap.class, "of the same bean miss events, but this bean has no other listener methods");
	}

	static class OnlyGap {

		@ClusterEventListener
		void gap(FeedGap gap) {
		}

	}

	@Test
	void listenerInARequestScopedBeanFailsStartup() {
		this.context.getBeanFactory().registerScope("request", new Requests());
		assertThatIllegalStateException().isThrownBy(() -> start(OfARequest.class))
			.withMessageContaining("its scope 'request' is not active on the threads that deliver cluster events");
	}

	@Scope(scopeName = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
	static class OfARequest {

		@ClusterEventListener
		void on(Note note) {
		}

	}

	/** Behaves like Spring's request scope on a thread that has no request. */
	private static final class Requests extends SimpleThreadScope {

		@Override
		public Object get(String name, ObjectFactory<?> bean) {
			throw new IllegalStateException("No thread-bound request found");
		}

	}

}
