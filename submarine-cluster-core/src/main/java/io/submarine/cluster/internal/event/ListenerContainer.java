package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import org.jspecify.annotations.Nullable;

import org.springframework.context.Lifecycle;

/**
 * One listener. It can be started and stopped any number of times, and continues at its
 * position. A slow or failing listener delays neither the others nor the cluster.
 */
final class ListenerContainer implements Lifecycle {

	private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

	private final String id;

	private final ClusterEventTemplate events;

	private final boolean autoStartup;

	private final ListenerPosition position;

	private final EventDelivery delivery;

	private volatile ListenerObserver observer = ListenerObserver.NONE;

	private final AtomicReference<@Nullable ListenerRun> run = new AtomicReference<>();

	ListenerContainer(String id, ClusterEventTemplate events, ListenerTarget target, Options options) {
		if (!isId(id)) {
			throw new IllegalArgumentException(
					"listener id '%s': an id is 1 to 100 letters, digits, '.', '_' and '-', and begins with a letter or digit"
						.formatted(id));
		}
		ClusterEventCodec codec = events.codec;
		target.payloads().forEach(codec::register);
		if (!target.isRaw() && codec.types().stream().map(codec::payloadOf).noneMatch(target::takes)) {
			throw new IllegalArgumentException(
					"listener '%s' would never be called: it receives %s, but the registered types are %s. Is the class annotated with @ClusterEventType?"
						.formatted(id,
								target.payloads().stream().map(Class::getName).collect(Collectors.joining(" or ")),
								codec.types()));
		}
		this.id = id;
		this.events = events;
		this.autoStartup = options.autoStartup();
		this.position = new ListenerPosition(id, options.saved() ? events.directory : null,
				events.client.scheduler().newLoop("listener " + id, events.client.callbacks()));
		this.delivery = new EventDelivery(id, events, target, options.ownEvents(), () -> this.observer);
	}

	static boolean isId(String text) {
		return ID.matcher(text).matches();
	}

	String id() {
		return this.id;
	}

	String cluster() {
		return this.events.cluster();
	}

	boolean isAutoStartup() {
		return this.autoStartup;
	}

	void observe(ListenerObserver newObserver) {
		this.observer = newObserver;
	}

	/** The number of revisions that it is behind; 0 while it is idle. */
	long lag() {
		ListenerRun present = this.run.get();
		long next = this.position.next();
		return (next == 0 || (present != null && present.isIdle())) ? 0
				: Math.max(0, this.events.client.view().revision() + 1 - next);
	}

	CompletableFuture<Void> positioned() {
		ListenerRun present = this.run.get();
		return (present != null) ? present.positioned().copy() : CompletableFuture.completedFuture(null);
	}

	@Override
	public boolean isRunning() {
		return this.run.get() != null;
	}

	/** Returns at once. The listener waits for its cluster in the background. */
	@Override
	public void start() {
		ListenerRun next = new ListenerRun(this.id, this.events, this.position, this.delivery, this::ended);
		if (this.run.compareAndSet(null, next)) {
			next.begin();
		}
		else if (isStopping()) {
			throw new IllegalStateException(
					"listener '%s' is stopping: start it when it has stopped".formatted(this.id));
		}
	}

	boolean isStopping() {
		ListenerRun present = this.run.get();
		return present != null && present.isStopping();
	}

	private void ended(ListenerRun ending) {
		this.run.compareAndSet(ending, null);
	}

	@Override
	public void stop() {
		beginStop().run();
	}

	/**
	 * Begins to stop, without waiting. Returns the second half, which waits for the call
	 * in progress, unless the listener itself stops the container.
	 */
	Runnable beginStop() {
		ListenerRun ending = this.run.get();
		if (ending == null) {
			return () -> {
			};
		}
		ending.halt();
		long begun = this.events.client.scheduler().clock().nanoTime();
		return () -> {
			if (!ending.isOwnThread()) {
				Duration left = this.events.settings.shutdownLimit()
					.minusNanos(this.events.client.scheduler().clock().nanoTime() - begun);
				ending.awaitEnd(left.isNegative() ? Duration.ZERO : left);
				ended(ending);
			}
		};
	}

	/** The position of a saved listener survives a restart of the process. */
	record Options(boolean ownEvents, boolean autoStartup, boolean saved) {

	}

}
