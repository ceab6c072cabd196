package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that a listener without an explicit ID gets a generated ID that is unique and
 * stable across restarts.
 */
class ListenerIdsTests {

	private static final List<String> seen = new CopyOnWriteArrayList<>();

	private final TestListeners listeners = new TestListeners();

	@AfterEach
	void stop() {
		this.listeners.close();
		seen.clear();
	}

	private Set<String> ids(Runnable whileStarted, String... names) {
		try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			context.registerBean("cluster", Cluster.class, this.listeners::cluster);
			context.register(AnnotatedListenerTests.Infrastructure.class);
			for (String name : names) {
				context.registerBean(name, Overloaded.class);
			}
			context.refresh();
			ClusterEventListeners registry = context.getBean(ClusterEventListeners.class);
			TestListeners.await().until(() -> registry.positioned("submarine-server").isDone());
			whileStarted.run();
			return Set.copyOf(registry.ids());
		}
	}

	@Test
	void idIsLimitedTo100Characters() {
		assertThat(ListenerContainer.isId("x".repeat(100))).isTrue();
		assertThat(ListenerContainer.isId("x".repeat(101))).isFalse();
	}

	@Test
	void overloadedMethodsGetDistinctIdsThatAreStableAcrossRestarts() {
		Set<String> ids = ids(() -> {
			this.listeners.other.publish(new Note("a"));
			this.listeners.other.publish(new Ping(1));
			TestListeners.await().until(() -> seen.size() == 3);
		}, "bean");
		assertThat(seen).containsExactlyInAnyOrder("note a", "ping 1", "alone 1");
		assertThat(ids).hasSize(3)
			.contains("bean.alone")
			.anyMatch((id) -> id.startsWith("bean.on-Note-"))
			.anyMatch((id) -> id.startsWith("bean.on-Ping-"));
		assertThat(ids(() -> {
		}, "bean")).as("after a restart").isEqualTo(ids);
	}

	@Test
	void generatedIdsStayUniqueForLongBeanNamesAndSpecialCharacters() {
		String[] names = { "a_b", "a$b", "A_b", "_", "\u8ba2\u5355", "\u652f\u4ed8", "x".repeat(200) };
		assertThat(ids(() -> {
		}, names)).hasSize(3 * names.length);
	}

	static class Overloaded {

		@ClusterEventListener
		void on(Note note) {
			seen.add("note " + note.id());
		}

		@ClusterEventListener
		void on(Ping ping) {
			seen.add("ping " + ping.number());
		}

		@ClusterEventListener
		void alone(Ping ping) {
			seen.add("alone " + ping.number());
		}

	}

}
