package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.autoconfigure.events.AnnotatedEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.backoff.FixedBackOff;

import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.awaitMember;
import static io.submarine.cluster.autoconfigure.EventMembers.server;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class EventListenerAutoConfigurationTests {

	@TempDir
	Path directory;

	@Test
	void customBackOffLimitsTheDeliveryAttemptsForAFailingListener() {
		server(this.directory, FreePorts.next(), Failing.class)
			.withBean(ClusterCustomizer.class, () -> (options) -> options.setListenerBackOff(new FixedBackOff(1, 1)))
			.run((context) -> {
				awaitMember(context);
				context.getBean(ClusterEventPublisher.class).publish(new AnnotatedEvent("a"));
				await().until(() -> context.getBean(Failing.class).deadLetters.size() == 1);
				assertThat(context.getBean(Failing.class).calls).containsExactly("a", "a");
			});
	}

	static class Failing {

		final List<String> calls = new CopyOnWriteArrayList<>();

		final List<DeadLetter> deadLetters = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void on(AnnotatedEvent event) {
			this.calls.add(event.text());
			throw new IllegalStateException("always");
		}

		@ClusterEventListener
		void deadLetter(DeadLetter letter) {
			this.deadLetters.add(letter);
		}

	}

	@Test
	void negativeListenerShutdownTimeoutFailsStartup() {
		server(this.directory, FreePorts.next())
			.withBean(ClusterCustomizer.class,
					() -> (options) -> options.setListenerShutdownTimeout(Duration.ofSeconds(-1)))
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessage("The listener shutdown timeout must not be negative, but is PT-1S"));
	}

	@Test
	void listenerRunsOnAVirtualThreadWhenVirtualThreadsAreEnabled() {
		server(this.directory, FreePorts.next(), Virtual.class)
			.withPropertyValues("spring.threads.virtual.enabled=true")
			.run((context) -> {
				awaitMember(context);
				context.getBean(ClusterEventPublisher.class).publish(new AnnotatedEvent("a"));
				await().until(() -> context.getBean(Virtual.class).threads.equals(List.of(true)));
			});
	}

	static class Virtual {

		final List<Object> threads = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void on(AnnotatedEvent event) throws ReflectiveOperationException {
			this.threads.add(Thread.class.getMethod("isVirtual").invoke(Thread.currentThread()));
		}

	}

	@Test
	void listenersStartEvenWithLazyInitialization() {
		server(this.directory, FreePorts.next(), Listening.class)
			.withInitializer(
					(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
			.run((context) -> {
				ClusterEventListeners registry = context.getBean(ClusterEventListeners.class);
				await().until(() -> registry.get("texts").isRunning());
			});
	}

	@Test
	void listenerRegistryStartsAfterTheClusterAndExecutorsAndBeforeWebServers() {
		server(this.directory, FreePorts.next()).run((context) -> {
			ClusterEventListeners registry = context.getBean(ClusterEventListeners.class);
			assertThat(registry.getPhase()).isGreaterThan(ClusterLifecycle.FIRST)
				.isGreaterThan(ExecutorConfigurationSupport.DEFAULT_PHASE)
				.isLessThan(SmartLifecycle.DEFAULT_PHASE - 2048);
			assertThat(registry.isPauseable()).isFalse();
			assertThat(registry.ids()).isEmpty();
		});
	}

	@Test
	void listenerRegistryIsNotCreatedWhenTheClusterIsDisabled() {
		server(this.directory, FreePorts.next(), Listening.class).withPropertyValues("submarine.cluster.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(ClusterEventListeners.class));
	}

	static class Listening {

		@ClusterEventListener(id = "texts")
		void on(AnnotatedEvent event) {
		}

	}

}
