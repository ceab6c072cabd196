package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Verifies that methods that share an ID and each declare an order act as one listener.
 */
class OrderedListenersTests {

	private final TestListeners listeners = new TestListeners();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final Calls calls = new Calls();

	@AfterEach
	void stop() {
		this.context.close();
		this.listeners.close();
	}

	private ClusterEventListeners start(Class<?>... beans) {
		this.context.registerBean("cluster", Cluster.class, this.listeners::cluster);
		this.context.registerBean(Calls.class, () -> this.calls);
		this.context.register(AnnotatedListenerTests.Infrastructure.class);
		this.context.register(beans);
		this.context.refresh();
		ClusterEventListeners registry = this.context.getBean(ClusterEventListeners.class);
		TestListeners.await().until(() -> registry.positioned("submarine-server").isDone());
		return registry;
	}

	@Test
	void methodsSharingAnIdRunInOrderAndOnlyTheFailedMethodIsRetried() {
		ClusterEventListeners registry = start(Last.class, FirstAndSecond.class);
		assertThat(registry.ids()).containsExactly("shared");
		this.listeners.publish(2);
		this.listeners.other.publish(new Ping(1));
		TestListeners.await().until(() -> this.calls.made.size() >= 8);
		assertThat(this.calls.made).containsExactly("first 0", "second fails", "second 0", "last 0", "first 1",
				"second 1", "last 1", "ping");
	}

	@Test
	void methodsSharingAnIdWithConflictingAttributesAreRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> start(FirstAndSecond.class, Disagreeing.class))
			.withMessageStartingWith(
					"The methods that share listener 'shared' must have the same 'cluster', 'ownEvents'");
	}

	static class Calls {

		final List<String> made = new CopyOnWriteArrayList<>();

	}

	record FirstAndSecond(Calls calls) {

		@Order(2)
		@ClusterEventListener(id = "shared")
		void second(Note note) {
			if (!this.calls.made.contains("second fails")) {
				this.calls.made.add("second fails");
				throw new IllegalStateException("not yet");
			}
			this.calls.made.add("second " + note.id());
		}

		@Order(1)
		@ClusterEventListener(id = "shared")
		void first(ClusterEvent<Note> event) {
			this.calls.made.add("first " + event.payload().id());
		}

	}

	record Last(Calls calls) {

		@Order(3)
		@ClusterEventListener(id = "shared")
		void last(Note note) {
			this.calls.made.add("last " + note.id());
		}

		@Order(4)
		@ClusterEventListener(id = "shared", condition = "#payload.number == 1")
		void ping(Ping ping) {
			this.calls.made.add("ping");
		}

	}

	record Disagreeing(Calls calls) {

		@Order(3)
		@ClusterEventListener(id = "shared", ownEvents = false)
		void last(Note note) {
		}

	}

}
