package io.submarine.cluster.internal.discovery;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.submarine.cluster.discovery.ClusterDirectory;
import io.submarine.cluster.discovery.MemberEvent;
import io.submarine.cluster.internal.concurrent.SerialExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The events that a listener has not received yet. If too many are waiting, the listener
 * receives the differences between the members that it knows and the present ones
 * instead. A new listener knows no members.
 */
final class MemberEventQueue {

	/** The maximum number of waiting events. */
	static final int LIMIT = 4_096;

	private static final Logger logger = LoggerFactory.getLogger(ClusterDirectory.class);

	private final Consumer<MemberEvent> listener;

	private final Executor executor;

	// This and the fields below are guarded by "this".
	private List<MemberEvent> waiting = new ArrayList<>();

	private boolean behind = true;

	private MemberTable known;

	private MemberTable present;

	private boolean closed;

	MemberEventQueue(Consumer<MemberEvent> listener, Executor executor, MemberTable present) {
		this.listener = listener;
		this.executor = new SerialExecutor(executor);
		this.known = MemberTable.empty(present.cluster());
		this.present = present;
	}

	/** Adds events and the members after them. */
	synchronized void add(MemberTable after, List<MemberEvent> events) {
		this.present = after;
		if (!this.behind && this.waiting.size() + events.size() > LIMIT) {
			this.behind = true;
			this.waiting = new ArrayList<>();
		}
		if (!this.behind) {
			this.waiting.addAll(events);
		}
	}

	/**
	 * Calls the listener with all waiting events. Must not be called with a lock held.
	 */
	void deliver() {
		this.executor.execute(() -> take().forEach(this::deliver));
	}

	synchronized void close() {
		this.closed = true;
	}

	private synchronized boolean isClosed() {
		return this.closed;
	}

	private synchronized List<MemberEvent> take() {
		List<MemberEvent> events = this.waiting;
		this.waiting = new ArrayList<>();
		if (this.behind) {
			this.behind = false;
			MemberTable.difference(this.known, this.present, events::add);
		}
		this.known = this.present;
		return events;
	}

	private void deliver(MemberEvent event) {
		if (isClosed()) {
			return;
		}
		try {
			this.listener.accept(event);
		}
		catch (Throwable ex) {
			logger.error("A listener failed to handle {}. It continues with the next event", event, ex);
		}
	}

}
