package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.autoconfigure.events.AnnotatedEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;

import static io.submarine.cluster.autoconfigure.EventMembers.TIMEOUT;
import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.awaitMember;
import static io.submarine.cluster.autoconfigure.EventMembers.client;
import static io.submarine.cluster.autoconfigure.EventMembers.server;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests event listeners through the public beans, with servers and clients in one JVM.
 */
@Tag("server")
class EventListenerDeliveryTests {

	@TempDir
	Path directory;

	private static PublishedTexts publish(ApplicationContext context, String... texts) {
		for (String text : texts) {
			context.getBean(ClusterEventPublisher.class).publish(new AnnotatedEvent(text));
		}
		return context.getBean(PublishedTexts.class);
	}

	static class PublishedTexts {

		final List<String> seen = new CopyOnWriteArrayList<>();

		@ClusterEventListener(id = "texts")
		void on(AnnotatedEvent event) {
			this.seen.add(event.text());
		}

		void awaitSeen(String... texts) {
			await().untilAsserted(() -> assertThat(this.seen).containsExactly(texts));
		}

	}

	@Test
	void annotatedListenerReceivesPublishedEventsInOrder() {
		server(this.directory, FreePorts.next(), PublishedTexts.class).run((context) -> {
			awaitMember(context);
			publish(context, "a", "b").awaitSeen("a", "b");
		});
	}

	@Test
	void listenerReceivesMissedEventsButNoDuplicatesAfterAServerRestart() {
		int port = FreePorts.next();
		server(this.directory, port, PublishedTexts.class).run((context) -> {
			awaitMember(context);
			publish(context, "a", "b").awaitSeen("a", "b");
		});
		// While the listener is down, another application with the same data directory
		// publishes an event.
		server(this.directory, port)
			.run((context) -> context.getBean(ClusterEventPublisher.class).publish(new AnnotatedEvent("while away")));
		server(this.directory, port, PublishedTexts.class).run((context) -> {
			awaitMember(context);
			publish(context, "c").awaitSeen("while away", "c");
		});
		assertThat(this.directory.resolve("submarine-server/listeners/texts.cursor")).exists();
	}

	@Test
	void listenerResumesAfterTheContextIsStoppedAndRestarted() {
		server(this.directory, FreePorts.next(), PublishedTexts.class).run((context) -> {
			awaitMember(context);
			publish(context, "a").awaitSeen("a");
			context.stop();
			context.start();
			publish(context, "b").awaitSeen("a", "b");
		});
	}

	@Test
	void closingTheContextStopsItsListenerThreads() {
		for (int i = 0; i < 2; i++) {
			server(this.directory, FreePorts.next(), PublishedTexts.class).run((context) -> {
				awaitMember(context);
				publish(context, "a").awaitSeen("a");
			});
			this.directory = this.directory.resolve("next");
		}
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().startsWith("cluster-listener-texts")));
	}

	@Test
	void memberReceivesAnEventSentImmediatelyAfterItsRegistration() {
		int port = FreePorts.next();
		server(this.directory, port).run((server) -> {
			ClusterMembers members = server.getBean(ClusterMembers.class);
			for (int i = 0; i < 3; i++) {
				String group = "python-" + i;
				client(port, group).withUserConfiguration(PublishedTexts.class).run((client) -> {
					assertThat(members.await(group, TIMEOUT)).isPresent();
					server.getBean(ClusterEventPublisher.class).send(group, new AnnotatedEvent("to you"));
					client.getBean(PublishedTexts.class).awaitSeen("to you");
				});
			}
		});
	}

	@Test
	void memberAndStatusChangesArePublishedAsApplicationEvents() {
		int port = FreePorts.next();
		server(this.directory, port, Seen.class).run((server) -> {
			awaitMember(server);
			Seen seen = server.getBean(Seen.class);
			client(port, "python-1").run((client) -> {
				await().until(() -> seen.memberEvents.contains("python-1 JOINED"));
			});
			await().until(() -> seen.memberEvents.contains("python-1 LEFT"));
			assertThat(seen.statusEvents).contains(ClusterStatus.AVAILABLE);
		});
	}

	static class Seen {

		final List<String> memberEvents = new CopyOnWriteArrayList<>();

		final List<ClusterStatus> statusEvents = new CopyOnWriteArrayList<>();

		@EventListener
		void member(MemberEvent event) {
			this.memberEvents.add(event.member().id() + " " + event.kind());
		}

		@EventListener
		void statusEvent(ClusterStatusChangedEvent event) {
			this.statusEvents.add(event.status());
		}

	}

	@Test
	void listenerReceivesOnlyTheEventsOfItsOwnCluster() {
		server(this.directory, FreePorts.next(), BothClusters.class)
			.withPropertyValues("workbench.server.addr=127.0.0.1:" + FreePorts.next())
			.run((context) -> {
				awaitMember(context);
				Cluster workbench = context.getBean("workbenchCluster", Cluster.class);
				await().until(() -> workbench.self().isPresent());
				BothClusters seen = context.getBean(BothClusters.class);
				workbench.events().publish(new AnnotatedEvent("w"));
				context.getBean(ClusterEventPublisher.class).publish(new AnnotatedEvent("s"));
				await().until(() -> seen.submarine.size() == 1 && seen.workbench.size() == 1);
				assertThat(seen.submarine).containsExactly("s");
				assertThat(seen.workbench).containsExactly("w");
			});
	}

	static class BothClusters {

		final List<String> submarine = new CopyOnWriteArrayList<>();

		final List<String> workbench = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void submarine(AnnotatedEvent event) {
			this.submarine.add(event.text());
		}

		@ClusterEventListener(cluster = "workbench-server")
		void workbench(AnnotatedEvent event) {
			this.workbench.add(event.text());
		}

	}

}
