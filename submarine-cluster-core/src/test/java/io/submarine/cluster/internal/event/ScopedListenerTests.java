package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.ObjectFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;

import static org.assertj.core.api.Assertions.assertThat;

/** The bean of a listener method is looked up for each event. */
class ScopedListenerTests {

	/** Records which bean instance received each note. */
	private static final List<String> seen = new CopyOnWriteArrayList<>();

	private static final AtomicInteger instances = new AtomicInteger();

	private final TestListeners listeners = new TestListeners();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final Refreshed refreshed = new Refreshed();

	@BeforeEach
	void forget() {
		seen.clear();
		instances.set(0);
	}

	@AfterEach
	void stop() {
		this.context.close();
		this.listeners.close();
	}

	private void start(Class<?> bean) {
		this.context.getBeanFactory().registerScope("refresh", this.refreshed);
		this.context.registerBean(Cluster.class, this.listeners::cluster);
		this.context.register(AnnotatedListenerTests.Infrastructure.class, bean);
		this.context.refresh();
		ClusterEventListeners registry = this.context.getBean(ClusterEventListeners.class);
		assertThat(registry.ids()).hasSize(1);
		TestListeners.await().until(() -> registry.positioned("submarine-server").isDone());
	}

	private void publish(String note) {
		int before = seen.size();
		this.listeners.other.publish(new Note(note));
		TestListeners.await().until(() -> seen.size() > before);
	}

	@Test
	void lazyBeanIsCreatedWhenTheFirstEventArrives() {
		start(LazyBean.class);
		assertThat(instances).hasValue(0);
		publish("a");
		publish("b");
		assertThat(seen).containsExactly("1 a", "1 b");
	}

	@Test
	void prototypeBeanIsCreatedForEachEvent() {
		start(Prototype.class);
		publish("a");
		publish("b");
		assertThat(seen).containsExactly("1 a", "2 b");
	}

	@Test
	void eventsReachTheCurrentInstanceOfAProxiedRefreshScopedBean() {
		start(Proxied.class);
		assertRefreshed();
	}

	@Test
	void eventsReachTheCurrentInstanceOfAnUnproxiedRefreshScopedBean() {
		start(NotProxied.class);
		assertRefreshed();
	}

	private void assertRefreshed() {
		publish("a");
		this.refreshed.beans.clear();
		publish("b");
		publish("c");
		assertThat(seen).containsExactly("1 a", "2 b", "2 c");
	}

	static class Listening {

		private final int instance = instances.incrementAndGet();

		@ClusterEventListener
		void on(Note note) {
			seen.add(this.instance + " " + note.id());
		}

	}

	@Lazy
	static class LazyBean extends Listening {

	}

	@Scope("prototype")
	static class Prototype extends Listening {

	}

	@Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
	static class Proxied extends Listening {

	}

	@Scope("refresh")
	static class NotProxied extends Listening {

	}

	/**
	 * Shares one bean instance between all threads until it is cleared, like Spring
	 * Cloud's refresh scope.
	 */
	private static final class Refreshed extends SimpleThreadScope {

		private final Map<String, Object> beans = new ConcurrentHashMap<>();

		@Override
		public Object get(String name, ObjectFactory<?> bean) {
			return this.beans.computeIfAbsent(name, (key) -> bean.getObject());
		}

	}

}
