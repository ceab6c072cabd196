package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.autoconfigure.events.AnnotatedEvent;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.awaitMember;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

@Tag("server")
class EventAutoConfigurationTests {

	@TempDir
	Path directory;

	private ApplicationContextRunner runner(int port) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory,
					"submarine.server.addr=127.0.0.1:" + port);
	}

	private ApplicationContextRunner runner() {
		return runner(FreePorts.next());
	}

	@Test
	void publishedEventCarriesTheServerAddressAsItsOrigin() {
		int port = FreePorts.next();
		runner(port).withUserConfiguration(Application.class).run((context) -> {
			assertThat(context).hasSingleBean(ClusterEventPublisher.class);
			assertThat(EventMembers.publish(context, new AnnotatedEvent("x")).origin()).isEqualTo("127.0.0.1:" + port);
			assertThat(context.getBean(ClusterEventPublisher.class).publish(new AnnotatedEvent("x")).revision())
				.isPositive();
		});
	}

	@Test
	void wildcardListenerReceivesScannedAndBuiltInEventTypes() {
		runner().withUserConfiguration(Application.class, All.class).run((context) -> {
			awaitMember(context);
			ClusterEventPublisher publisher = context.getBean(ClusterEventPublisher.class);
			publisher.publish(new AnnotatedEvent("x"));
			publisher.publish(NoteEvent.of(NoteEventType.NEW_NOTE, "7"));
			await().until(() -> context.getBean(All.class).seen.size() == 2);
			assertThat(context.getBean(All.class).seen).containsExactly(new AnnotatedEvent("x"),
					NoteEvent.of(NoteEventType.NEW_NOTE, "7"));
		});
	}

	static class All {

		final List<Object> seen = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void on(ClusterEvent<?> event) {
			this.seen.add(event.payload());
		}

	}

	@Test
	void rejectedTransactionStoresAndPublishesNothing() {
		runner().withUserConfiguration(Application.class, All.class).run((context) -> {
			awaitMember(context);
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			assertThatNotApplied(Reason.MEMBER_NOT_FOUND).isThrownBy(() -> metadata.commit(Transaction.create()
				.thenPut("moved", 1)
				.thenPublish(new AnnotatedEvent("refused"))
				.thenSend("nobody", new AnnotatedEvent("refused"))));
			metadata.commit(Transaction.create().thenPublish(new AnnotatedEvent("next")));
			await().until(() -> !context.getBean(All.class).seen.isEmpty());
			assertThat(context.getBean(All.class).seen).containsExactly(new AnnotatedEvent("next"));
			assertThat(metadata.get("moved", Integer.class)).isEmpty();
		});
	}

	@Test
	void duplicateEventTypeNameFailsStartup() {
		runner().withUserConfiguration(Conflicting.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(ClusterStartException.class)
				.hasMessageContaining("'annotated' is used by both")
				.hasMessageContaining(AnnotatedEvent.class.getName())
				.hasMessageContaining(SameName.class.getName()));
	}

	@Configuration(proxyBeanMethods = false)
	@AutoConfigurationPackage(basePackageClasses = SameName.class)
	static class Conflicting {

	}

	@ClusterEventType("annotated")
	record SameName(String text) {

	}

	@Test
	void eventCarriesItsOriginEvenWhenMemberRegistrationIsDisabled() {
		int port = FreePorts.next();
		runner(port).withUserConfiguration(Application.class)
			.withBean(ClusterCustomizer.class, () -> (options) -> options.setRegistered(false))
			.run((context) -> assertThat(EventMembers.publish(context, new AnnotatedEvent("x")).origin())
				.isEqualTo("127.0.0.1:" + port));
	}

	@Test
	void customEventPublisherBeanReplacesTheDefault() {
		ClusterEventPublisher publisher = mock(ClusterEventPublisher.class);
		runner().withUserConfiguration(Application.class)
			.withBean(ClusterEventPublisher.class, () -> publisher)
			.run((context) -> assertThat(context.getBean(ClusterEventPublisher.class)).isSameAs(publisher));
	}

	@Configuration(proxyBeanMethods = false)
	@AutoConfigurationPackage(basePackageClasses = AnnotatedEvent.class)
	static class Application {

	}

}
