package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.protocol.LocalServer;
import org.jspecify.annotations.Nullable;

import org.springframework.context.Lifecycle;

/**
 * Manages the lifecycle of one listener. The listener can be started and stopped any
 * number of times, and always resumes from its previous position. A slow or failing
 * listener does not delay other listeners or the cluster.
 */
final class ListenerContainer implements Lifecycle {

	private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

	final String id;

	private final ClusterEventTemplate events;

	final boolean autoStartup;

	private final ListenerPosition position;

	private final EventDelivery delivery;

	private volatile ListenerObserver observer = ListenerObserver.NONE;

	private final AtomicReference<@Nullable ListenerRun> run = new AtomicReference<>();

	ListenerContainer(String id, ClusterEventTemplate events, ListenerTarget target, Options options) {
		if (!isId(id)) {
			throw new IllegalArgumentException(
					("The listener ID '%s' is invalid. An ID must consist of 1 to 100 letters, digits, '.', "
							+ "'_' or '-', and must start with a letter or digit.")
						.formatted(id));
		}
		ClusterEventCodec codec = events.codec;
		target.payloads().forEach(codec::register);
		if (!target.isRaw() && codec.types().stream().map(codec::payloadOf).noneMatch(target::takes)) {
			throw new IllegalArgumentException(
					("Listener '%s' would never be called because it accepts %s, which matches none of the "
							+ "registered event types %s. Check that the payload class is annotated with "
							+ "@ClusterEventType.")
						.formatted(id,
								target.payloads().stream().map(Class::getName).collect(Collectors.joining(" or ")),
								codec.types()));
		}
		this.id = id;
		this.events = events;
		this.autoStartup = options.autoStartup();
		this.position = new ListenerPosition(id, options.saved() ? events.directory : null,
				events.client.scheduler().newLoop("listener " + id, events.client.services()));
		this.delivery = new EventDelivery(id, events, target, options.ownEvents(), () -> this.observer);
	}

	static boolean isId(String text) {
		return ID.matcher(text).matches();
	}

	String cluster() {
		return this.events.cluster();
	}

	/** See {@link ListenerPosition#neededSince}. */
	ListenerContainer receivingSince(long nanos) {
		this.position.neededSince = nanos;
		return this;
	}

	void observe(ListenerObserver newObserver) {
		this.observer = newObserver;
	}

	/**
	 * Returns the number of changes by which the listener is behind the cluster, or 0 if
	 * the listener is idle or its position is not yet known.
	 */
	long lag() {
		ListenerRun present = this.run.get();
		long next = this.position.next();
		if (next == 0 || (present != null && present.isIdle())) {
			return 0;
		}
		// Only an instance with a server list can lack a local server, and its revisions
		// are consecutive after the first change.
		LocalServer local = this.events.client.localServer();
		return (local != null) ? local.localChangesAfter(next - 1)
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

	/**
	 * Starts the listener and returns immediately. If the cluster is not yet available,
	 * the listener waits for it in the background.
	 */
	@Override
	public void start() {
		ListenerRun next = new ListenerRun(this.id, this.events, this.position, this.delivery, this::ended);
		if (this.run.compareAndSet(null, next)) {
			next.begin();
		}
		else if (isStopping()) {
			throw new IllegalStateException(
					("Cannot start listener '%s' because it is still stopping. Wait until it has stopped, and "
							+ "then start it again.")
						.formatted(this.id));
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
	 * Signals the listener to stop, without waiting. Returns a task that completes the
	 * shutdown by waiting for the call in progress. That task does not wait if it runs on
	 * the listener's own thread, because the listener would then wait for itself.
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

	/**
	 * The options of a listener.
	 *
	 * @param ownEvents whether the listener receives events that this instance published
	 * @param autoStartup whether the listener starts with the application
	 * @param saved whether the listener's position is saved so that it survives an
	 * application restart
	 */
	record Options(boolean ownEvents, boolean autoStartup, boolean saved) {

	}

}
