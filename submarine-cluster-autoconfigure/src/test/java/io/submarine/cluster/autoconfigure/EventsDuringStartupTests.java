package io.submarine.cluster.autoconfigure;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
@InBothModes
class EventsDuringStartupTests {

	private static final ThreadLocal<ClusterEventPublisher> otherInstance = new ThreadLocal<>();

	@RegisterExtension
	final Instances instances = new Instances();

	@Test
	void newListenerReceivesTheEventsSinceItsBeanWasCreated() {
		ClusterEventPublisher events = this.instances.start().getBean(ClusterEventPublisher.class);
		otherInstance.set(events);
		try {
			List<Object> seen = this.instances.start(Prices.class).getBean(Prices.class).seen;
			events.publish(new Price(3));
			await().until(() -> seen.contains(new Price(3)));
			assertThat(seen).containsExactly(new Price(2), new Price(3));
		}
		finally {
			otherInstance.remove();
		}
	}

	@Test
	void listenerOfTheInstanceThatCreatesTheClusterGetsNoGap() {
		var context = this.instances.start(Listener.class);
		context.getBean(ClusterEventPublisher.class).publish(new Price(3));
		List<Object> seen = context.getBean(Listener.class).seen;
		await().until(() -> seen.contains(new Price(3)));
		assertThat(seen).containsExactly(new Price(3));
	}

	@ClusterEventType("startup-price")
	record Price(int value) {
	}

	static class Prices extends Listener {

		Prices() {
			otherInstance.get().publish(new Price(2));
		}

	}

	static class Listener {

		final List<Object> seen = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void onPrice(Price price) {
			this.seen.add(price);
		}

		@ClusterEventListener
		void onGap(FeedGap gap) {
			this.seen.add(gap);
		}

	}

}
