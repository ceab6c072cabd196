package io.submarine.cluster.internal.event;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import org.jspecify.annotations.Nullable;

/**
 * A group of methods that share one listener. Each event is passed to the methods one
 * after another, in their {@code @Order}. If a method fails, the retry resumes with that
 * method, so earlier methods are not called again. Not thread-safe.
 */
final class OrderedMethods implements ListenerTarget {

	private final List<ListenerMethod> methods;

	private final List<Class<?>> payloads;

	/**
	 * The ID of the event that is being handled. The {@code done} field counts the
	 * methods that have already processed this event.
	 */
	private @Nullable String event;

	private int done;

	OrderedMethods(String id, List<ListenerMethod> methods) {
		this.methods = methods.stream()
			.sorted(Comparator.comparing((method) -> Objects.requireNonNullElse(method.order(), 0)))
			.toList();
		this.payloads = methods.stream().flatMap((method) -> method.payloads().stream()).distinct().toList();
		ClusterEventListener first = methods.get(0).annotation;
		if (!methods.stream()
			.allMatch((method) -> method.isRaw() == isRaw() && method.annotation.cluster().equals(first.cluster())
					&& method.annotation.ownEvents() == first.ownEvents()
					&& method.annotation.autoStartup().equals(first.autoStartup()))) {
			throw new IllegalArgumentException(
					("The methods that share listener '%s' must have the same 'cluster', 'ownEvents' and "
							+ "'autoStartup' attributes, and either all or none of them must take raw JSON (byte[])")
						.formatted(id));
		}
	}

	@Override
	public List<Class<?>> payloads() {
		return this.payloads;
	}

	@Override
	public boolean matches(ClusterEvent<?> event) {
		return this.methods.stream().anyMatch((method) -> isFor(method, event));
	}

	private static boolean isFor(ListenerMethod method, ClusterEvent<?> event) {
		return method.takes(event.payload().getClass()) && method.matches(event);
	}

	@Override
	public void handle(ClusterEvent<?> event) throws Exception {
		if (!event.id().equals(this.event)) {
			this.event = event.id();
			this.done = 0;
		}
		for (; this.done < this.methods.size(); this.done++) {
			ListenerMethod method = this.methods.get(this.done);
			if (isFor(method, event)) {
				method.handle(event);
			}
		}
		this.event = null;
	}

	@Override
	public void onGap(FeedGap gap) throws Exception {
		for (ListenerMethod method : this.methods) {
			method.onGap(gap);
		}
	}

}
