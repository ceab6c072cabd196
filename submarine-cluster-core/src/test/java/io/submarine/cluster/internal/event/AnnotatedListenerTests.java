package io.submarine.cluster.internal.event;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.member.Registrations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.OverridingClassLoader;
import org.springframework.samples.shop.SampleListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.stereotype.Component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class AnnotatedListenerTests {

	private final TestListeners listeners = new TestListeners();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	@AfterEach
	void stop() {
		this.context.close();
		this.listeners.close();
	}

	private ClusterEventListeners start(Class<?>... beans) {
		this.context.registerBean("cluster", Cluster.class, this.listeners::cluster);
		this.context.register(Infrastructure.class);
		this.context.register(beans);
		this.context.getBeanFactory().addEmbeddedValueResolver((text) -> text.replace("${off}", "false"));
		this.context.refresh();
		ClusterEventListeners registry = this.context.getBean(ClusterEventListeners.class);
		TestListeners.await().until(() -> registry.positioned("submarine-server").isDone());
		return registry;
	}

	private static void awaitSeen(List<?> seen, Object... expected) {
		TestListeners.await().until(() -> seen.size() >= expected.length);
		assertThat(seen).isEqualTo(List.of(expected));
	}

	@Test
	void parameterTypesOrAnnotationValueDetermineWhichEventsAMethodReceives() {
		start(Parameters.class);
		Parameters bean = this.context.getBean(Parameters.class);
		this.listeners.own.publish(new Ping(1));
		this.listeners.own.publish(new Note("a"));
		awaitSeen(bean.payloads, new Note("a"));
		awaitSeen(bean.envelopes, "test.note");
		awaitSeen(bean.both, "a from me");
		awaitSeen(bean.none, "called");
		awaitSeen(bean.all, new Ping(1), new Note("a"));
	}

	static class Parameters {

		final List<Object> payloads = new CopyOnWriteArrayList<>();

		final List<Object> envelopes = new CopyOnWriteArrayList<>();

		final List<Object> both = new CopyOnWriteArrayList<>();

		final List<Object> none = new CopyOnWriteArrayList<>();

		final List<Object> all = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void payload(Note note) {
			this.payloads.add(note);
		}

		@ClusterEventListener
		void envelope(ClusterEvent<Note> event) {
			this.envelopes.add(event.type());
		}

		@ClusterEventListener
		void both(ClusterEvent<?> event, Note note) {
			this.both.add(note.id() + " from " + event.origin());
		}

		@ClusterEventListener(Note.class)
		void none() {
			this.none.add("called");
		}

		@ClusterEventListener({ Note.class, Ping.class })
		void all(Object payload) {
			this.all.add(payload);
		}

	}

	@Test
	void composedAnnotationsAndSpelConditionsFilterEvents() {
		start(Expressions.class);
		Expressions bean = this.context.getBean(Expressions.class);
		this.listeners.own.publish(new Note("mine", Note.Type.NEW_NOTE));
		this.listeners.other.publish(new Note("7", Note.Type.NEW_NOTE));
		this.listeners.other.publish(new Note("8", Note.Type.RENAME_NOTE));
		this.listeners.other.publish(new Note("7", Note.Type.DEL_NOTE));
		awaitSeen(bean.created, "7");
		awaitSeen(bean.sevens, Note.Type.NEW_NOTE, Note.Type.DEL_NOTE);
	}

	static class Expressions {

		final List<Object> created = new CopyOnWriteArrayList<>();

		final List<Object> sevens = new CopyOnWriteArrayList<>();

		@OnNewNote(ownEvents = false)
		void created(Note note) {
			this.created.add(note.id());
		}

		@ClusterEventListener(
				condition = "#note.id == '7' and #root.origin == 'other' and type == 'test.note' and @accepting")
		void sevens(Note note) {
			this.sevens.add(note.type());
		}

	}

	@Test
	void returnValueIsPublishedAsALocalEventAndAReturnedFutureIsAwaited() {
		new Registrations(this.listeners.client).joinServer("other");
		long before = this.listeners.client.view().revision();
		start(Returning.class);
		Returning bean = this.context.getBean(Returning.class);
		this.listeners.other.publish(new Ping(1));
		this.listeners.other.publish(new Ping(2));
		awaitSeen(bean.bool, 1, 2);
		awaitSeen(bean.payload, 1, 2);
		awaitSeen(bean.later, 1, 1, 2);
		awaitSeen(bean.local, new Note("nobody asked"), new Note("nobody asked"));
		assertThat(this.listeners.client.view().revision()).as("nothing else is published").isEqualTo(before + 2);
	}

	static class Returning {

		final List<Object> local = new CopyOnWriteArrayList<>();

		final List<Object> bool = new CopyOnWriteArrayList<>();

		final List<Object> payload = new CopyOnWriteArrayList<>();

		final List<Object> later = new CopyOnWriteArrayList<>();

		@EventListener
		void local(Note note) {
			this.local.add(note);
		}

		@ClusterEventListener
		boolean bool(Ping ping) {
			return this.bool.add(ping.number());
		}

		@ClusterEventListener
		Note payload(Ping ping) {
			this.payload.add(ping.number());
			return new Note("nobody asked");
		}

		@ClusterEventListener
		CompletionStage<Boolean> later(Ping ping) {
			return CompletableFuture.supplyAsync(() -> {
				if (this.later.add(ping.number()) && this.later.size() == 1) {
					throw new IllegalStateException("not yet");
				}
				return true;
			}, Thread.ofPlatform()::start);
		}

	}

	@Test
	void returnedMonoIsAwaitedAndRetriedAfterAnError() {
		start(Reactive.class);
		this.listeners.other.publishAsync(new Ping(1))
			.thenCompose((first) -> this.listeners.other.publishAsync(new Ping(2)))
			.join();
		awaitSeen(this.context.getBean(Reactive.class).seen, 1, 1, 2);
	}

	static class Reactive {

		final List<Object> seen = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		Mono<Void> on(Ping ping) {
			return Mono.delay(Duration.ofMillis(1))
				.flatMap((tick) -> (this.seen.add(ping.number()) && this.seen.size() == 1)
						? Mono.error(new IOException("not yet")) : Mono.empty());
		}

	}

	@Test
	void conditionSupportsTheSameSpelVariablesAsSpringsEventListener() {
		start(SpringsCondition.class);
		this.listeners.other.publish(new Ping(1));
		this.listeners.other.publish(new Ping(2));
		awaitSeen(this.context.getBean(SpringsCondition.class).seen, 2);
	}

	static class SpringsCondition {

		final List<Object> seen = new CopyOnWriteArrayList<>();

		@ClusterEventListener(
				condition = "args[0].number + #root.event.payload.number + #a0.number == 6 ? 'yes' : 'no'")
		void on(Ping ping) {
			this.seen.add(ping.number());
		}

	}

	@Test
	void listenerInAnOrgSpringframeworkPackageIsDetected() {
		assertThat(start(SampleListener.class).ids()).containsExactly("sample");
	}

	@Test
	void asyncListenerThatReturnsVoidFailsStartup() {
		assertThatException().isThrownBy(() -> start(Detached.class))
			.withStackTraceContaining("Detached.on(")
			.withStackTraceContaining("is @Async and returns void");
	}

	@EnableAsync(proxyTargetClass = true)
	static class Detached {

		@Async
		@ClusterEventListener
		public void on(Ping ping) {
		}

	}

	@Test
	void sendAsyncFailsForAnUnknownMemberAndDeliversToAKnownMember() {
		new Registrations(this.listeners.client).joinServer("me");
		start(SpringsCondition.class);
		assertThat(this.listeners.other.sendAsync("nobody", new Ping(2))).failsWithin(Duration.ofSeconds(30))
			.withThrowableThat()
			.havingCause()
			.isInstanceOf(NotAppliedException.class)
			.withMessageContaining("nobody");
		this.listeners.other.sendAsync("me", new Ping(2)).join();
		awaitSeen(this.context.getBean(SpringsCondition.class).seen, 2);
	}

	@Test
	void publishAsyncFailsWhenSerializationWouldLoseAField() {
		assertThat(this.listeners.own.publishAsync(new Lossy(7))).failsWithin(Duration.ofSeconds(30))
			.withThrowableThat()
			.havingCause()
			.isInstanceOf(NotAppliedException.class)
			.withMessageContaining("'number' of Lossy would have a different value");
	}

	@ClusterEventType("test.lossy")
	static class Lossy {

		final int number;

		Lossy() {
			this(0);
		}

		Lossy(int number) {
			this.number = number;
		}

	}

	@Test
	void feedGapMethodIsCalledForEachListenerOfItsBeanThatMissedEvents() {
		this.listeners.publish(5);
		this.listeners.save("first", 1_001);
		this.listeners.save("second", 1_001);
		start(WithGaps.class);
		WithGaps bean = this.context.getBean(WithGaps.class);
		FeedGap gap = new FeedGap(1, 5, FeedGap.Cause.DATA_REPLACED);
		awaitSeen(bean.gaps, gap, gap);
	}

	static class WithGaps {

		final List<Object> gaps = new CopyOnWriteArrayList<>();

		@ClusterEventListener(id = "first")
		void first(Note note) {
		}

		@ClusterEventListener(id = "second")
		void second(Note note) {
		}

		@ClusterEventListener
		void missed(FeedGap gap) {
			this.gaps.add(gap);
		}

	}

	@Test
	void listenersCanBeStartedAndStoppedByIdAndHonorAutoStartup() {
		ClusterEventListeners registry = start(Startable.class);
		Startable bean = this.context.getBean(Startable.class);
		assertThat(registry.ids()).containsExactly("by-hand", "startable.auto");
		ListenerContainer byHand = (ListenerContainer) registry.get("by-hand");
		assertThat(byHand.isRunning()).isFalse();
		this.listeners.publish(1);
		awaitSeen(bean.auto, new Note("0"));
		assertThat(bean.byHand).isEmpty();
		TestListeners.start(byHand);
		this.listeners.publish(1);
		awaitSeen(bean.byHand, new Note("0"));
		registry.get("startable.auto").stop();
		registry.stop();
		assertThat(byHand.isRunning()).isFalse();
		registry.start();
		assertThat(byHand.isRunning()).isFalse();
		TestListeners.await().until(() -> bean.auto.size() == 2);
		assertThat(registry.isPauseable()).isFalse();
		assertThatIllegalArgumentException().isThrownBy(() -> registry.get("none"))
			.withMessageContaining("The available IDs are [by-hand, startable.auto]");
	}

	@Component("startable")
	static class Startable {

		final List<Object> auto = new CopyOnWriteArrayList<>();

		final List<Object> byHand = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void auto(Note note) {
			this.auto.add(note);
		}

		@ClusterEventListener(id = "by-hand", autoStartup = "${off}")
		void byHand(Note note) {
			this.byHand.add(note);
		}

	}

	@Test
	void lazyBeanThatReferencesAMissingClassDoesNotFailListenerDetection() throws Exception {
		ClassLoader incomplete = new OverridingClassLoader(new FilteredClassLoader(Absent.class)) {

			@Override
			protected boolean isEligibleForOverriding(String name) {
				return name.equals(NeverMade.class.getName());
			}

		};
		RootBeanDefinition definition = new RootBeanDefinition(incomplete.loadClass(NeverMade.class.getName()));
		definition.setLazyInit(true);
		this.context.registerBeanDefinition("neverMade", definition);
		assertThat(start(Startable.class).ids()).hasSize(2);
	}

	static class NeverMade {

		void use(Absent absent) {
		}

	}

	static class Absent {

	}

	@Configuration(proxyBeanMethods = false)
	static class Infrastructure {

		@Bean
		static ClusterEventListeners registry() {
			return new ClusterEventListeners(0);
		}

		@Bean
		Boolean accepting() {
			return true;
		}

	}

}
