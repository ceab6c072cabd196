package io.submarine.cluster.internal.member;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.SerialExecutor;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * A bounded queue of the member events that a listener has not received yet. If the queue
 * overflows, the pending events are discarded. The listener then receives events that
 * describe the difference between the members that it last saw and the current members. A
 * new listener is treated as having seen no members, so it first receives events for all
 * current members.
 */
final class MemberEventQueue {

	/**
	 * The maximum number of pending events.
	 */
	static final int LIMIT = 4_096;

	private static final Logger logger = Loggers.get(ClusterMembers.class);

	private final Consumer<MemberEvent> listener;

	private final Executor executor;

	@GuardedBy("this")
	private List<MemberEvent> waiting = new ArrayList<>();

	@GuardedBy("this")
	private boolean behind = true;

	@GuardedBy("this")
	private MemberTable known;

	@GuardedBy("this")
	private MemberTable current;

	private volatile boolean closed;

	MemberEventQueue(Consumer<MemberEvent> listener, Executor executor, MemberTable current) {
		this.listener = listener;
		this.executor = new SerialExecutor(executor);
		this.known = MemberTable.empty(current.cluster());
		this.current = current;
	}

	/**
	 * Adds events to the queue and records the table of members that results from those
	 * events.
	 */
	synchronized void add(MemberTable after, List<MemberEvent> events) {
		this.current = after;
		if (!this.behind && this.waiting.size() + events.size() > LIMIT) {
			this.behind = true;
			this.waiting = new ArrayList<>();
		}
		if (!this.behind) {
			this.waiting.addAll(events);
		}
	}

	/**
	 * Schedules the delivery of all pending events to the listener. The caller must not
	 * hold a lock.
	 */
	void deliver() {
		this.executor.execute(() -> take().forEach(this::deliver));
	}

	void close() {
		this.closed = true;
	}

	private synchronized List<MemberEvent> take() {
		List<MemberEvent> events = this.waiting;
		this.waiting = new ArrayList<>();
		if (this.behind) {
			this.behind = false;
			MemberTable.difference(this.known, this.current, events::add);
		}
		this.known = this.current;
		return events;
	}

	private void deliver(MemberEvent event) {
		if (!this.closed) {
			Callbacks.guard(() -> this.listener.accept(event),
					(ex) -> logger.error(
							"A member event listener failed to handle {}. Delivery continues with the next event.",
							event, ex));
		}
	}

}
