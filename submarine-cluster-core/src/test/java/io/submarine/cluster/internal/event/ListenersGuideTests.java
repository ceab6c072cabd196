package io.submarine.cluster.internal.event;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.event.ListenersGuide.CacheEvicted;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that the audit listener of {@code docs/events.md} works as described. */
class ListenersGuideTests {

	@Test
	void auditListenerReceivesEventsAndCatchesUpAfterBeingStopped() {
		try (TestListeners listeners = new TestListeners();
				AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			context.registerBean(Cluster.class, listeners::cluster);
			context.register(AnnotatedListenerTests.Infrastructure.class, ListenersGuide.class);
			context.refresh();
			ClusterEventListeners registry = context.getBean(ClusterEventListeners.class);
			TestListeners.await().until(() -> registry.positioned("submarine-server").isDone());
			ListenersGuide guide = context.getBean(ListenersGuide.class);
			listeners.other.publish(new CacheEvicted("a"));
			TestListeners.await().until(() -> guide.log.size() == 1);
			registry.get("audit").stop();
			listeners.other.publish(new CacheEvicted("b"));
			registry.get("audit").start();
			TestListeners.await().until(() -> guide.log.size() == 2);
			assertThat(guide.log).containsExactly("a by other at revision 1", "b by other at revision 2");
		}
	}

}
