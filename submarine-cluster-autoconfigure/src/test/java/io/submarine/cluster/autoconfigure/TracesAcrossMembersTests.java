package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import brave.handler.MutableSpan;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.autoconfigure.events.AnnotatedEvent;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.internal.client.observation.TestTracer;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.util.backoff.FixedBackOff;

import static io.submarine.cluster.autoconfigure.EventMembers.TIMEOUT;
import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.awaitMember;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that a trace propagates over the network from a publisher to a listener on
 * another member. Each member has a separate tracer, so the trace context can only travel
 * through the cluster.
 */
@Tag("server")
class TracesAcrossMembersTests {

	@TempDir
	Path directory;

	private final TestTracer publisher = new TestTracer();

	private final TestTracer listener = new TestTracer();

	@AfterEach
	void closeTracers() {
		this.publisher.close();
		this.listener.close();
	}

	@Test
	void listenerSpanIsAChildOfThePublishSpan() {
		withListener((server) -> {
			inSpan(() -> server.getBean(ClusterEventPublisher.class).send("python-1", new AnnotatedEvent("a")));
			MutableSpan call = only(this.listener, "annotated process");
			MutableSpan publication = only(this.publisher, "annotated publish");
			assertChild(call, publication);
			assertChild(publication, only(this.publisher, "outer"));
			assertThat(call.tags()).containsEntry("listener", "asked").containsEntry("type", "annotated");
		});
	}

	@Test
	void writesAndEventsFromAListenerAreChildrenOfTheListenerSpan() {
		withListener((server) -> {
			inSpan(() -> server.getBean(ClusterEventPublisher.class).send("python-1", new AnnotatedEvent("write")));
			MutableSpan call = only(this.listener, "annotated process");
			assertChild(only(this.listener, "cluster put"), call);
			assertChild(only(this.listener, "annotated publish"), call);
			assertThat(this.listener.spans()).extracting(MutableSpan::traceId)
				.containsOnly(only(this.publisher, "outer").traceId());
		});
	}

	@Test
	void listenerSpanIsAChildOfTheCommitSpanWhenATransactionPublishesTheEvent() {
		withListener((server) -> {
			inSpan(() -> server.getBean(ClusterMetadataOperations.class)
				.commit(Transaction.create().thenPut("notes/7", "text").thenPublish(new AnnotatedEvent("a"))));
			assertChild(only(this.listener, "annotated process"), only(this.publisher, "cluster commit"));
		});
	}

	@Test
	void deadLetterBelongsToTheTraceOfItsEvent() {
		withListener((server) -> {
			inSpan(() -> server.getBean(ClusterEventPublisher.class).send("python-1", new AnnotatedEvent("fail")));
			MutableSpan call = only(this.listener, "annotated process");
			assertThat(call.error()).hasMessage("as asked");
			assertChild(only(this.listener, "%s publish".formatted(DeadLetter.TYPE)), call);
			assertChild(call, only(this.publisher, "annotated publish"));
		});
	}

	private void withListener(ContextConsumer<AssertableApplicationContext> test) {
		Listeners.seen.clear();
		int port = FreePorts.next();
		traced(EventMembers.server(this.directory, port), this.publisher).run((server) -> {
			awaitMember(server);
			traced(EventMembers.client(port, "python-1"), this.listener).withUserConfiguration(Listeners.class)
				.withBean(ClusterCustomizer.class,
						() -> (options) -> options.setListenerBackOff(new FixedBackOff(0, 0)))
				.run((client) -> {
					assertThat(server.getBean(ClusterMembers.class).await("python-1", TIMEOUT)).isPresent();
					test.accept(server);
				});
		});
	}

	private static ApplicationContextRunner traced(ApplicationContextRunner member, TestTracer tracer) {
		return member.withBean(ObservationRegistry.class, tracer::registry);
	}

	private void inSpan(Runnable call) {
		Observation.createNotStarted("outer", this.publisher.registry()).observe(call);
	}

	private static MutableSpan only(TestTracer tracer, String name) {
		await().until(() -> !tracer.spans(name).isEmpty());
		assertThat(tracer.spans(name)).hasSize(1);
		return tracer.spans(name).get(0);
	}

	private static void assertChild(MutableSpan child, MutableSpan parent) {
		assertThat(child.traceId()).isEqualTo(parent.traceId());
		assertThat(child.parentId()).isEqualTo(parent.id());
	}

	static class Listeners {

		static final List<ClusterEvent<?>> seen = new CopyOnWriteArrayList<>();

		@Autowired
		private ClusterMetadataOperations metadata;

		@Autowired
		private ClusterEventPublisher events;

		@ClusterEventListener(id = "asked", ownEvents = false)
		void on(ClusterEvent<AnnotatedEvent> event) {
			seen.add(event);
			switch (event.payload().text()) {
				case "write" -> {
					this.metadata.put("notes/7", "text");
					this.events.publish(new AnnotatedEvent("done"));
				}
				case "fail" -> throw new IllegalStateException("as asked");
				default -> {
					// Other events are only recorded.
				}
			}
		}

	}

}
